/**
 * The rules that turn a log entry into row changes. Start with {@code LogEntryApplier}.
 *
 * <p>Replicas of different versions must compute the same rows, so a released rule never changes. A
 * correction needs a new cluster level. That includes the branches for rows that version 0.x wrote,
 * because such rows stay in a store until they are next written.
 *
 * <p>The example tests are in the package of their rule, and their fixtures in this one. The
 * comment of each test says what it checks. There are these kinds:
 *
 * <ul>
 *   <li>Examples: the stories of {@code docs/internals/apply-rules.md}, which {@code StoriesTest}
 *       runs, {@code *RulesTest} and the history tests.
 *   <li>Properties of generated logs: {@code ApplyPropertiesTest}, {@code ApplyReplayTest}, {@code
 *       RandomLinkChangesTest}, {@code RandomReplayTest}, {@code ClockEnumerationTest} and {@code
 *       UnchangedFilterTest}.
 *   <li>Reference models: {@code ApplyModelTest} and {@code TimelineModelTest}.
 *   <li>The output of releases, byte for byte: {@code ReleasedRulesTest}.
 * </ul>
 */
@NullMarked
package bindery.store.apply;

import org.jspecify.annotations.NullMarked;
