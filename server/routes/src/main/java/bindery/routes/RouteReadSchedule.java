package bindery.routes;

import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.RouteMonitor;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when the kernel's routes are read, from the kernel's notifications. A notification may be
 * outdated when it arrives, so it only causes a read, and never changes the plan. Thread-safe.
 *
 * <p>A <i>listing</i> reads only this program's routes, and finds the lost ones. A <i>scan</i>
 * reads all routes to find the foreign ones, which takes many seconds with a full BGP table.
 */
final class RouteReadSchedule implements RouteMonitor.Listener {
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long LISTING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

  // Most notifications are lost in a burst of this program's own changes, which a read would slow.
  private static final long MISSED_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

  // The pause after a read, as a multiple of its duration.
  private static final int PAUSE_FACTOR = 20;
  private static final int UNRELATED_PAUSE_FACTOR = 100;

  // A port restart takes several listings in a row, so they may postpone this much of their pauses.
  private static final long POSTPONED_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  private static final long NEVER = Long.MAX_VALUE;

  private final RoutePlan plan;
  private final LongSupplier nanos;

  @GuardedBy("this")
  private long missedDueNanos = NEVER;

  @GuardedBy("this")
  private long listingDueNanos;

  @GuardedBy("this")
  private long listingStartNanos;

  @GuardedBy("this")
  private long listingPauseEndNanos;

  @GuardedBy("this")
  private long scanStartNanos;

  @GuardedBy("this")
  private long scanDurationNanos;

  @GuardedBy("this")
  private boolean hasForeignChange;

  // Whether a foreign route for a delegated prefix has changed.
  @GuardedBy("this")
  private boolean hasRelatedChange;

  /** Creates a schedule on a monotonic clock that starts at 0. */
  RouteReadSchedule(RoutePlan plan, LongSupplier nanos) {
    this.plan = plan;
    this.nanos = nanos;
  }

  @Override
  public synchronized void onRoute(KernelRoute route, boolean isDeleted) {
    if (!plan.isOwn(route)) {
      hasForeignChange = true;
      hasRelatedChange |= plan.hasPrefixOf(route.route());
    } else if (plan.isUnexpected(route.route(), isDeleted)) {
      requestListing(0);
    }
  }

  @Override
  public void onInterfaceChange() {
    requestListing(0);
  }

  @Override
  public synchronized void onMissedEvents() {
    missedDueNanos = Math.min(missedDueNanos, nanos.getAsLong() + MISSED_DELAY_NANOS);
  }

  synchronized void requestListing(long delayNanos) {
    listingDueNanos = Math.min(listingDueNanos, nanos.getAsLong() + delayNanos);
  }

  synchronized boolean isListingDue() {
    long now = nanos.getAsLong();
    applyMissedEvents(now);
    return now >= listingDueNanos
        && now >= listingStartNanos + PAUSE_NANOS_MIN
        && now >= listingPauseEndNanos - POSTPONED_NANOS_MAX;
  }

  synchronized void beginListing() {
    listingStartNanos = nanos.getAsLong();
    listingDueNanos = listingStartNanos + LISTING_INTERVAL_NANOS;
  }

  synchronized void endListing() {
    listingPauseEndNanos =
        Math.max(listingPauseEndNanos, listingStartNanos)
            + pauseAfter(nanos.getAsLong() - listingStartNanos);
  }

  synchronized boolean isScanDue() {
    long now = nanos.getAsLong();
    applyMissedEvents(now);
    long since = now - scanStartNanos;
    if (since < PAUSE_NANOS_MIN) {
      return false;
    }
    if (hasRelatedChange || plan.needsReread()) {
      return since >= pauseAfter(scanDurationNanos);
    }
    // A conflict also ends with its lease, and the kernel does not report that.
    return since >= UNRELATED_PAUSE_FACTOR * scanDurationNanos
        && (hasForeignChange || (since >= MINUTE_NANOS && plan.hasForeignRoutes()));
  }

  synchronized void beginScan() {
    scanStartNanos = nanos.getAsLong();
    hasForeignChange = false;
    hasRelatedChange = false;
  }

  synchronized void endScan() {
    scanDurationNanos = nanos.getAsLong() - scanStartNanos;
  }

  private static long pauseAfter(long durationNanos) {
    return Math.min(PAUSE_FACTOR * durationNanos, MINUTE_NANOS);
  }

  @GuardedBy("this")
  private void applyMissedEvents(long now) {
    if (now >= missedDueNanos) {
      missedDueNanos = NEVER;
      listingDueNanos = now;
      hasForeignChange = true;
      hasRelatedChange |= plan.hasForeignRoutes();
    }
  }
}
