/**
 * The rules that derive cluster time from the timestamps of log entries. Start with {@code
 * ClockGuard}.
 */
@NullMarked
package bindery.store.apply.clock;

import org.jspecify.annotations.NullMarked;
