package bindery.query;

import bindery.model.DhcpTime;
import bindery.store.ChangeSource;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.ClusterTime;
import java.util.function.LongSupplier;

/**
 * Supplies the current time, in seconds since 2000, from which one answer computes lifetimes and
 * ages.
 *
 * <p>If base-time is requested, this is the snapshot's cluster time for the whole answer (S-72,
 * S-73). Otherwise it is the cluster time of the read point plus the monotonic time since, so the
 * node's wall clock never affects a lifetime.
 *
 * <p>Without a quorum, cluster time stalls. The base-time must stall with it, because a requestor
 * later asks for the changes since then, and lifetimes still count from the base-time. But {@link
 * #now} advances, so the answer omits the leases that have expired meanwhile. The cost is that a
 * requestor that asks for the base-time, but counts from the answer's arrival, keeps a route too
 * long by the age of the data.
 */
final class LifetimeClock {
  private static final long BASE_TIME_MAX = 0xffff_ffffL;

  private final boolean isFixed;
  private final long viewMillis;
  private final long pointMillis;
  private final long pointNanos;
  private final long stalledSeconds;
  private final LongSupplier nanoClock;

  /**
   * Creates the clock.
   *
   * @param isFixed whether base-time is requested
   * @param viewMillis the snapshot's cluster time, in milliseconds since 1970
   * @param nanoClock the monotonic clock of the read point
   */
  LifetimeClock(boolean isFixed, long viewMillis, ReadPoint point, LongSupplier nanoClock) {
    this.isFixed = isFixed;
    this.viewMillis = viewMillis;
    this.pointMillis = point.clusterTimeMillis();
    this.pointNanos = point.receivedNanos();
    this.nanoClock = nanoClock;
    // A step that is not in the log is left out: it would make lifetimes exceed their grants.
    long stalledMillis =
        isFixed
            ? Math.min(0, pointMillis - viewMillis)
                + elapsedMillis(point.receivedNanos(), nanoClock)
            : 0;
    stalledSeconds =
        stalledMillis > ChangeSource.STALL_TIMEOUT.toMillis() ? stalledMillis / 1_000 : 0;
  }

  private static long elapsedMillis(long sinceNanos, LongSupplier nanoClock) {
    return (nanoClock.getAsLong() - sinceNanos) / 1_000_000;
  }

  /** Makes the view convert the servers' times for a read at {@link #now}. */
  void setReadTimeOf(StoreView view) {
    view.setReadTime(isFixed ? viewMillis : pointMillis, ClusterTime.ofSecond(now()).unixMillis());
  }

  /** Returns the time from which ages and lifetimes count, for a value of {@link #now}. */
  long origin(long now) {
    return now - stalledSeconds;
  }

  /** Returns the base-time to send. */
  long baseTime() {
    return Math.max(0, Math.min(DhcpTime.ofUnixMillis(viewMillis), BASE_TIME_MAX));
  }

  long now() {
    if (isFixed) {
      return baseTime() + stalledSeconds;
    }
    long elapsed = elapsedMillis(pointNanos, nanoClock);
    // The snapshot may hold entries later than the barrier.
    return DhcpTime.ofUnixMillis(Math.max(viewMillis, pointMillis + elapsed));
  }
}
