package bindery.store.history;

import bindery.store.history.LeaseTimeline.Period;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the periods of one lease that a replay has recorded again.
 *
 * <p>A resync, an import or a lagging feeder can send a grant and its end a second time. The new
 * record differs from the first only in its end, which is the time of the replay. But Kea's release
 * keeps the CLT, so a client that releases a lease and gets it again at once leaves such a pair of
 * records too. Times are seconds since 2000. Not thread-safe.
 */
final class ReplayFilter {
  // Allows for rounding, and for the delay until the feeder sees the release.
  private static final long REGRANT_SECONDS_MAX = 2;

  private final Predicate<Period> hasObservedEnd;
  private final Set<List<Object>> seen = new HashSet<>();
  private @Nullable Period previous;

  /** Creates a filter. {@code hasObservedEnd} tests whether a feeder saw an end as it happened. */
  ReplayFilter(Predicate<Period> hasObservedEnd) {
    this.hasObservedEnd = hasObservedEnd;
  }

  /** Returns false for a replayed period. Call it in the order of the records. */
  boolean accepts(Period period) {
    if (!seen.add(key(period)) && !isRegrant(period)) {
      return false;
    }
    previous = period;
    return true;
  }

  private boolean isRegrant(Period period) {
    return previous != null
        && key(previous).equals(key(period))
        && previous.until() <= period.since() + REGRANT_SECONDS_MAX
        && previous.until() < period.until()
        && hasObservedEnd.test(period);
  }

  private static List<Object> key(Period period) {
    return List.of(
        period.binding(), period.since(), period.cltt(), period.relayData(), period.end());
  }
}
