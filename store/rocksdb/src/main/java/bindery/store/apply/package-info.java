/**
 * The rules that turn a log entry into row changes. Start with {@code LogEntryApplier}.
 *
 * <p>A call such as {@code rules.storesMarks()} asks whether the cluster's level has a rule. At the
 * newest level, each of these predicates is true, except {@code namesFormerBindings}. The other
 * branches and the classes with a level in their name serve only older levels.
 *
 * <p>The example tests are in the package of their rule, and their fixtures in this one. The
 * fixtures start at the newest level, and a test of an older rule names its level. The comment of
 * each test says what it checks. The tests cover these levels:
 *
 * <ul>
 *   <li>The newest, or the named one: the stories of {@code docs/internals/apply-rules.md}, which
 *       {@code StoriesTest} runs, the examples in {@code *RulesTest} and the history tests, {@code
 *       SourceRowTest} and {@code SourceGapLogTest}.
 *   <li>The newest: {@code RandomReplayTest}, {@code ClockEnumerationTest} and {@code
 *       UnchangedFilterTest}.
 *   <li>The newest, with upgrades from 8: {@code RandomLinkChangesTest}.
 *   <li>All, mostly the newest, with upgrades: {@code ApplyPropertiesTest}, {@code ApplyReplayTest}
 *       and {@code RandomLogTest}.
 *   <li>Those of the recorded releases: {@code ReleasedRulesTest} and {@code ReleasedRulesLong}.
 *   <li>Only 1 and 2: {@code ApplyModelTest}.
 *   <li>5 to the newest: {@code LevelComparisonTest}.
 *   <li>6 to the newest: {@code TimelineModelTest}.
 * </ul>
 */
@NullMarked
package bindery.store.apply;

import org.jspecify.annotations.NullMarked;
