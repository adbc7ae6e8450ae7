package bindery.routes;

import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.RouteMonitor;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides when the kernel's routes are checked or read, from the kernel's notifications. A
 * notification may be outdated when it arrives, so it is never taken as the kernel's state.
 * Thread-safe.
 *
 * <ul>
 *   <li>A <i>check</i> adds the routes in doubt again, which restores the lost ones. The kernel
 *       refuses the others without a notification. Its cost does not depend on foreign routes.
 *   <li>A <i>listing</i> reads this program's routes, to find those that another program added or
 *       changed. It takes seconds beside a full BGP table, because the kernel walks the table from
 *       its start again after each change.
 *   <li>A <i>scan</i> reads all routes to find the foreign ones, which takes longer still.
 * </ul>
 */
final class RouteReadSchedule implements RouteMonitor.Listener {
  // Lost routes are added again at most once a second.
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  // The routes are read once an hour even if no other program has changed one.
  private static final long LISTING_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

  // Most notifications are lost in a burst of this program's own changes, which a read would slow.
  private static final long MISSED_DELAY_NANOS = TimeUnit.SECONDS.toNanos(3);

  // The pause after a read, as a multiple of its duration.
  private static final int PAUSE_FACTOR = 20;
  private static final int UNRELATED_PAUSE_FACTOR = 100;

  private static final long NEVER = Long.MAX_VALUE;

  private final RoutePlan plan;
  private final LongSupplier nanos;

  @GuardedBy("this") private long missedDueNanos = NEVER;

  @GuardedBy("this") private long checkDueNanos = NEVER;

  @GuardedBy("this") private long checkStartNanos;

  @GuardedBy("this") private long checkPauseEndNanos;

  @GuardedBy("this") private Set<String> downDevices = new HashSet<>();

  @GuardedBy("this") private boolean hasDeletion;

  @GuardedBy("this") private boolean needsFullCheck;

  @GuardedBy("this") private boolean isCheckFull;

  @GuardedBy("this") private long listingDueNanos;

  @GuardedBy("this") private long doubtDueNanos = NEVER;

  @GuardedBy("this") private long listingStartNanos;

  @GuardedBy("this") private long listingPauseEndNanos;

  @GuardedBy("this") private long scanStartNanos;

  @GuardedBy("this") private long scanDurationNanos;

  @GuardedBy("this") private boolean hasForeignChange;

  // Whether a foreign route for a delegated prefix has changed.
  @GuardedBy("this") private boolean hasRelatedChange;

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
      if (isDeleted) {
        plan.markUnchecked(route.route());
        hasDeletion = true;
        requestCheck(0);
      } else {
        requestListing(0);
      }
    }
  }

  @Override
  public synchronized void onInterfaceChange(String name, boolean mayHaveLostRoutes) {
    if (mayHaveLostRoutes) {
      downDevices.add(name);
      // With skip_notify_on_dev_down, a foreign route also disappears without a notification.
      hasRelatedChange |= plan.hasForeignRoutes();
    }
    requestCheck(0);
  }

  @Override
  public synchronized void onMissedEvents() {
    missedDueNanos = Math.min(missedDueNanos, nanos.getAsLong() + MISSED_DELAY_NANOS);
  }

  synchronized void requestCheck(long delayNanos) {
    checkDueNanos = Math.min(checkDueNanos, nanos.getAsLong() + delayNanos);
  }

  synchronized boolean isCheckDue() {
    long now = nanos.getAsLong();
    applyMissedEvents(now);
    return now >= checkStartNanos + PAUSE_NANOS_MIN
        && (now >= checkDueNanos || isFullCheckDue(now));
  }

  @GuardedBy("this") private boolean isFullCheckDue(long now) {
    // Beside a deletion, the missed events are probably more deletions.
    return hasDeletion
        ? needsFullCheck || missedDueNanos != NEVER
        : needsFullCheck && now >= checkPauseEndNanos;
  }

  /** Returns the interfaces whose routes must all be checked. */
  synchronized Predicate<String> beginCheck() {
    checkStartNanos = nanos.getAsLong();
    boolean isFull = isFullCheckDue(checkStartNanos);
    Set<String> devices = downDevices;
    downDevices = new HashSet<>();
    checkDueNanos = NEVER;
    hasDeletion = false;
    isCheckFull = isFull;
    needsFullCheck &= !isFull;
    return device -> isFull || devices.contains(RouteMonitor.reportedName(device));
  }

  synchronized void endCheck() {
    if (isCheckFull) {
      checkPauseEndNanos = checkStartNanos + pauseAfter(nanos.getAsLong() - checkStartNanos);
    }
  }

  synchronized void requestListing(long delayNanos) {
    listingDueNanos = Math.min(listingDueNanos, nanos.getAsLong() + delayNanos);
  }

  /**
   * Requests a listing after a refused check, because only a listing shows whether the kernel still
   * has the routes. It is omitted if a retry succeeds first, as after a short outage of a port. The
   * listing ends the doubt either way, so a port that stays down causes only one.
   */
  synchronized void requestListingIfDoubted(long delayNanos) {
    doubtDueNanos = Math.min(doubtDueNanos, nanos.getAsLong() + delayNanos);
  }

  synchronized boolean isListingDue() {
    if (nanos.getAsLong() >= doubtDueNanos) {
      doubtDueNanos = NEVER;
      if (plan.hasDoubtedRoutes()) {
        requestListing(0);
      }
    }
    return nanos.getAsLong() >= Math.max(listingDueNanos, listingPauseEndNanos);
  }

  synchronized void beginListing() {
    listingStartNanos = nanos.getAsLong();
    listingDueNanos = listingStartNanos + LISTING_INTERVAL_NANOS;
  }

  synchronized void endListing() {
    listingPauseEndNanos =
        listingStartNanos
            + Math.max(PAUSE_NANOS_MIN, pauseAfter(nanos.getAsLong() - listingStartNanos));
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

  /**
   * Ends a scan. The time that it was paused has cost nothing, so it does not delay the next one.
   */
  synchronized void endScan(long pausedNanos) {
    scanDurationNanos = nanos.getAsLong() - scanStartNanos - pausedNanos;
  }

  private static long pauseAfter(long durationNanos) {
    return Math.min(PAUSE_FACTOR * durationNanos, MINUTE_NANOS);
  }

  @GuardedBy("this") private void applyMissedEvents(long now) {
    if (now >= missedDueNanos) {
      missedDueNanos = NEVER;
      needsFullCheck = true;
      hasForeignChange = true;
      hasRelatedChange |= plan.hasForeignRoutes();
    }
  }
}
