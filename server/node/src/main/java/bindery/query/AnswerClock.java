package bindery.query;

import bindery.model.DhcpTime;
import bindery.store.ReadPoint;
import java.util.function.LongSupplier;

/**
 * Supplies the current time, in seconds since 2000, from which one answer computes lifetimes and
 * ages.
 *
 * <p>If base-time is requested, this is the snapshot's cluster time for the whole answer (S-72,
 * S-73). Otherwise it is the cluster time of the read point plus the monotonic time since, so the
 * node's wall clock never affects a lifetime.
 */
final class AnswerClock {
  private static final long BASE_TIME_MAX = 0xffff_ffffL;

  private final boolean isFixed;
  private final long viewMillis;
  private final long pointMillis;
  private final long pointNanos;
  private final LongSupplier nanoClock;

  /**
   * Creates the clock.
   *
   * @param isFixed whether base-time is requested
   * @param viewMillis the snapshot's cluster time, in milliseconds since 1970
   * @param nanoClock the monotonic clock of the read point
   */
  AnswerClock(boolean isFixed, long viewMillis, ReadPoint point, LongSupplier nanoClock) {
    this.isFixed = isFixed;
    this.viewMillis = viewMillis;
    this.pointMillis = point.clusterTimeMillis();
    this.pointNanos = point.receivedNanos();
    this.nanoClock = nanoClock;
  }

  /** Returns the base-time to send. If it is requested, it equals {@link #now}. */
  long baseTime() {
    return Math.max(0, Math.min(DhcpTime.ofUnixMillis(viewMillis), BASE_TIME_MAX));
  }

  long now() {
    if (isFixed) {
      return baseTime();
    }
    long elapsed = (nanoClock.getAsLong() - pointNanos) / 1_000_000;
    // The snapshot may hold entries later than the barrier.
    return DhcpTime.ofUnixMillis(Math.max(viewMillis, pointMillis + elapsed));
  }
}
