package bindery.routes;

import bindery.routes.kernel.KernelRoutes;
import bindery.routes.kernel.KernelRoutes.Refusal;
import bindery.routes.kernel.RouteChange;
import bindery.routes.kernel.RoutesForbiddenException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link RoutePlan} to the kernel's routing tables. Not thread-safe.
 *
 * <p>It reads all of the kernel's routes at startup and after a failure. Other reads follow the
 * {@link RouteReadSchedule}.
 */
final class KernelRouteSync {
  private static final Logger LOG = LoggerFactory.getLogger(KernelRouteSync.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  // A flapping port must not delay a scan until its ip process times out.
  private static final Duration SCAN_PAUSE_MAX = Duration.ofSeconds(15);

  private final RoutePlan plan;
  private final KernelRoutes kernel;
  private final KernelRouteReader reader;
  private final RouteReadSchedule schedule;
  private final Executor scanner;
  private final LongSupplier nanos;

  private @Nullable FutureTask<?> scan;
  private ScanPause scanPause = new ScanPause(SCAN_PAUSE_MAX);
  private boolean isRead;
  private boolean hasFailed;
  private long failedNanos;
  private int conflicts;

  /**
   * Creates an instance that has not read the kernel's routes yet.
   *
   * @param scanner runs the scans for foreign routes, so that they delay no change
   */
  KernelRouteSync(
      RoutePlan plan,
      KernelRoutes kernel,
      RouteReadSchedule schedule,
      Executor scanner,
      LongSupplier nanos) {
    this.plan = plan;
    this.kernel = kernel;
    this.schedule = schedule;
    this.scanner = scanner;
    this.nanos = nanos;
    reader = new KernelRouteReader(plan, kernel);
  }

  /**
   * Submits all pending changes to the kernel.
   *
   * @return false if that failed; a later call retries
   * @throws RoutesForbiddenException if this process may not change routes
   */
  boolean sync() throws RoutesForbiddenException {
    if (hasFailed && nanos.getAsLong() - failedNanos < RETRY_NANOS) {
      return false;
    }
    try {
      if (!isRead) {
        readAll();
      }
      scanIfDue();
      int unlisted = schedule.isListingDue() ? listOwnRoutes() : 0;
      scanPause.pause();
      int reinstalled = schedule.isCheckDue() ? checkRoutes() : 0;
      int lost = reinstalled + unlisted - applyChanges();
      if (lost > 0) {
        LOG.info(
            "event=routes_lost count={} routes have disappeared from the kernel; reinstalling those"
                + " that are still needed",
            lost);
      }
      hasFailed = false;
      return true;
    } catch (RoutesForbiddenException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn(
          "event=kernel_routes_failed cannot read or change the kernel's routes; retrying in 10 s:"
              + " {}",
          e.getMessage());
      isRead = false; // the result of the last changes is unknown
      hasFailed = true;
      failedNanos = nanos.getAsLong();
      return false;
    } finally {
      scanPause.resume();
    }
  }

  private void readAll() throws IOException {
    awaitScan(); // An older scan must not overwrite the result.
    schedule.beginListing();
    schedule.beginScan();
    reader.readAll();
    schedule.endScan(/* pausedNanos= */ 0);
    schedule.endListing();
    isRead = true;
    logConflicts();
  }

  /** Returns how many installed routes the listing lacks. */
  private int listOwnRoutes() throws IOException {
    RoutePlan.Stats before = plan.stats();
    schedule.beginListing();
    reader.readOwn();
    schedule.endListing();
    RoutePlan.Stats after = plan.stats();
    return before.routes() + before.addresses() - after.routes() - after.addresses();
  }

  /** Adds the routes again that may be lost, and returns how many of them the kernel had lost. */
  private int checkRoutes() throws IOException {
    plan.beginCheck(schedule.beginCheck());
    int reinstalled = 0;
    AtomicInteger submitted = new AtomicInteger();
    do {
      submitted.set(0);
      List<Refusal> refused =
          kernel.change(
              count -> {
                List<RouteChange> checks = plan.takeChecks(count);
                submitted.addAndGet(checks.size());
                return checks;
              });
      reinstalled += submitted.get() - refused.size();
      List<Refusal> failed = refused.stream().filter(refusal -> !refusal.isDuplicate()).toList();
      failed.forEach(refusal -> plan.markCheckRefused(refusal.prefix()));
      if (!failed.isEmpty()) {
        schedule.requestListingIfDoubted(RETRY_NANOS);
      }
      scheduleRetry(failed);
    } while (submitted.get() > 0);
    plan.countReinstalled(reinstalled);
    schedule.endCheck();
    return reinstalled;
  }

  private void scanIfDue() throws IOException {
    if (scan == null && schedule.isScanDue()) {
      schedule.beginScan();
      ScanPause pause = new ScanPause(SCAN_PAUSE_MAX);
      scanPause = pause;
      scan =
          new FutureTask<>(
              () -> {
                reader.readForeign(pause);
                schedule.endScan(pause.waitedNanos());
                return true;
              });
      scanner.execute(scan);
    }
    if (scan != null && scan.isDone()) {
      awaitScan();
      logConflicts();
    }
  }

  private void awaitScan() throws IOException {
    try {
      if (scan != null) {
        scan.get();
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IllegalStateException("the scan for foreign routes failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the scan for foreign routes", e);
    } finally {
      scan = null;
    }
  }

  /**
   * Applies all changes, and returns how many of the unlisted routes the kernel still had. The
   * kernel resumes a listing by position, so it skips routes if others are deleted meanwhile.
   */
  private int applyChanges() throws IOException {
    int found = 0;
    long submitted;
    do {
      submitted = plan.changeCount();
      List<Refusal> all = kernel.change(plan::takeChanges);
      List<Refusal> refused =
          all.stream()
              .filter(refusal -> !(refusal.isDuplicate() && plan.wasUnlisted(refusal.prefix())))
              .toList();
      found += all.size() - refused.size();
      refused.forEach(refusal -> plan.markRefused(refusal.kind(), refusal.prefix()));
      scheduleRetry(refused);
    } while (plan.changeCount() != submitted);
    plan.endChanges();
    return found;
  }

  private void logConflicts() {
    int found = plan.stats().conflicts();
    if (found > 0 && found != conflicts) {
      LOG.warn(
          "event=routes_taken a foreign route (added manually or by another program)"
              + " points elsewhere for {} of the delegated prefixes; leaving it unchanged:"
              + " {}; remove the foreign route if it is wrong",
          found,
          String.join("; ", plan.conflicts()));
    }
    conflicts = found;
  }

  private void scheduleRetry(List<Refusal> refused) {
    if (refused.isEmpty()) {
      return;
    }
    if (refused.stream()
        .anyMatch(refusal -> refusal.isDuplicate() || refusal.kind() == RouteChange.Kind.REMOVE)) {
      schedule.requestListing(RETRY_NANOS); // The kernel has a route that the plan does not know.
    }
    schedule.requestCheck(RETRY_NANOS);
    LOG.warn(
        "event=routes_refused count={} the kernel refused route changes; retrying in 10 s. The"
            + " first is for {}: {}",
        refused.size(),
        refused.get(0).prefix(),
        refused.get(0).reason());
  }
}
