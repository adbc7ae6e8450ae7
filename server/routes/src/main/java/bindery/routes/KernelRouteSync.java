package bindery.routes;

import bindery.model.LineLimit;
import bindery.routes.kernel.KernelRoutes;
import bindery.routes.kernel.KernelRoutes.Refusal;
import bindery.routes.kernel.RoutesForbiddenException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link RoutePlan} to the kernel's routing tables. Not thread-safe.
 *
 * <p>It reads the kernel's routes at startup, every minute, shortly after a rejected change, and
 * when the route count changes unexpectedly: an interface that goes down loses its routes.
 */
final class KernelRouteSync {
  private static final Logger LOG = LoggerFactory.getLogger(KernelRouteSync.class);
  private static final long READ_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
  private static final long READ_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  // If others change routes constantly, reading takes at most a twentieth of the time.
  private static final int READ_PAUSE_FACTOR = 20;

  private final RoutePlan plan;
  private final KernelRoutes kernel;
  private final LongSupplier nanos;
  private final LineLimit warningLimit;

  private boolean isRead;
  private boolean hasRefused;
  private boolean hasFailed;
  private long readNanos;
  private long readDurationNanos;
  private long routeCount;
  private int conflicts;

  KernelRouteSync(RoutePlan plan, KernelRoutes kernel, LongSupplier nanos) {
    this.plan = plan;
    this.kernel = kernel;
    this.nanos = nanos;
    warningLimit = new LineLimit(5, Duration.ofMinutes(10), nanos);
  }

  /**
   * Submits all pending changes to the kernel.
   *
   * @return false if that failed; a later call retries
   * @throws RoutesForbiddenException if this process may not change routes
   */
  boolean sync() throws RoutesForbiddenException {
    if (hasFailed && nanos.getAsLong() - readNanos < RETRY_NANOS) {
      return false;
    }
    try {
      long before = plan.changeCount();
      boolean isReading = isReadingDue();
      if (isReading) {
        read();
      }
      long submitted;
      do {
        submitted = plan.changeCount();
        recordRefusals(kernel.change(plan::takeChanges));
      } while (plan.changeCount() != submitted);
      if (isReading || submitted != before) {
        routeCount = kernel.count();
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
      readNanos = nanos.getAsLong();
      return false;
    }
  }

  private boolean isReadingDue() throws IOException {
    long since = nanos.getAsLong() - readNanos;
    return !isRead
        || since >= READ_NANOS_MAX
        || (hasRefused && since >= RETRY_NANOS)
        || (since >= Math.max(READ_NANOS_MIN, READ_PAUSE_FACTOR * readDurationNanos)
            && (plan.needsReread() || kernel.count() != routeCount));
  }

  private void read() throws IOException {
    readNanos = nanos.getAsLong();
    int before = isRead ? plan.stats().routes() : 0;
    plan.beginReading();
    kernel.read(plan::recordKernelRoute);
    plan.endReading();
    readDurationNanos = nanos.getAsLong() - readNanos;
    isRead = true;
    hasRefused = false;
    int lost = before - plan.stats().routes();
    if (lost > 0) {
      LOG.info(
          "event=routes_lost count={} routes have disappeared from the kernel; reinstalling those"
              + " that are still needed",
          lost);
    }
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

  private void recordRefusals(List<Refusal> refused) {
    if (refused.isEmpty()) {
      return;
    }
    hasRefused = true;
    refused.forEach(refusal -> plan.markRefused(refusal.kind(), refusal.prefix()));
    if (warningLimit.admits()) {
      LOG.warn(
          "event=routes_refused count={} the kernel refused route changes; retrying in 10 s. The"
              + " first is for {}: {}{}",
          refused.size(),
          refused.get(0).prefix(),
          refused.get(0).reason(),
          warningLimit.countedOnly());
    }
  }
}
