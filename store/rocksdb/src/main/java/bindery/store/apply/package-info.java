/**
 * The rules that turn a log entry into row changes. Start with {@code LogEntryApplier}.
 *
 * <p>Test fixtures start at the newest level, and a test of an older rule names its level. The
 * comment of each test says what it checks. The tests cover these levels:
 *
 * <ul>
 *   <li>The newest, or the named one: the examples in {@code *RulesTest} and the history tests,
 *       {@code SourceRowTest} and {@code SourceGapLogTest}.
 *   <li>The newest: {@code RandomReplayTest}, {@code ClockEnumerationTest} and {@code
 *       UnchangedFilterTest}.
 *   <li>The newest, with upgrades from 8: {@code RandomLinkChangesTest}.
 *   <li>All, mostly the newest, with upgrades: {@code ApplyPropertiesTest}, {@code ApplyReplayTest}
 *       and {@code RandomLogTest}.
 *   <li>Those of the recorded releases: {@code ReleasedRulesTest} and {@code ReleasedRulesLong}.
 *   <li>Up to 2: {@code ApplyModelTest}.
 *   <li>5 to the newest: {@code LevelComparisonTest}.
 *   <li>6 to the newest: {@code TimelineModelTest}.
 * </ul>
 */
@NullMarked
package bindery.store.apply;

import org.jspecify.annotations.NullMarked;
