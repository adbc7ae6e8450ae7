package bindery.routes;

import bindery.client.QueryResult;
import bindery.http.PageResponse;
import bindery.http.PageServer;
import bindery.metric.PrometheusTextFormatter;
import bindery.routes.kernel.DryRunRoutes;
import bindery.routes.kernel.InterfaceMonitor;
import bindery.routes.kernel.IpCommand;
import bindery.routes.kernel.IpRoutes;
import bindery.routes.kernel.KernelRoutes;
import bindery.routes.kernel.NeighborProbe;
import bindery.routes.kernel.RouteMonitor;
import bindery.routes.kernel.RoutesForbiddenException;
import bindery.util.DaemonThreads;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a Linux relay's kernel routes to the prefixes that are delegated behind it. The routes
 * stay in place however the service stops, and the next run adopts them.
 *
 * <p>One thread queries the servers, one probes next hops, one follows the kernel's notifications,
 * and each subscription and each scan for foreign routes has a thread. The calling thread watches
 * the interfaces and updates the kernel.
 */
public final class RouteService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouteService.class);
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  // Each update of the kernel starts an ip process, so a stream of small answers is collected.
  private static final long UPDATE_INTERVAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);

  private final RouteOptions options;
  private final InterfaceMonitor interfaces;
  private final RoutePlan plan;
  private final DelegationSync delegationSync;
  private final DelegationTracker delegations;
  private final NextHopProber prober;
  private final KernelRoutes kernel;
  private final KernelRouteSync kernelSync;
  private final RouteReadSchedule readSchedule;
  private final Semaphore changed = new Semaphore(0);
  private volatile boolean isKernelFailing;

  public RouteService(RouteOptions options) {
    this.options = options;
    long startNanos = System.nanoTime();
    LongSupplier nanos = () -> System.nanoTime() - startNanos;
    IntSupplier seconds = () -> (int) TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong());
    interfaces = InterfaceMonitor.ofThisHost(IpCommand.DEFAULT, nanos);
    kernel = new IpRoutes(IpCommand.DEFAULT, options.protocol(), interfaces);
    RouteCalculator calculator = RouteCalculator.of(options, interfaces);
    plan = RoutePlan.of(options, calculator, seconds);
    readSchedule = new RouteReadSchedule(plan, nanos);
    DaemonThreads scanThreads = new DaemonThreads("route-scan");
    kernelSync =
        new KernelRouteSync(
            plan, kernel, readSchedule, scan -> scanThreads.newThread(scan).start(), nanos);
    delegations =
        new DelegationTracker(
            plan,
            new DelegationTable(
                plan, calculator, options.scope().relays(), seconds, InstantSource.system()),
            this::wake,
            nanos);
    delegationSync = new DelegationSync(options, interfaces, delegations, nanos);
    prober = new NextHopProber(new NeighborProbe(IpCommand.DEFAULT), interfaces, delegations);
  }

  private void wake() {
    if (changed.availablePermits() == 0) {
      changed.release();
    }
  }

  /**
   * Maintains the routes until the service is closed.
   *
   * @throws RoutesForbiddenException if this process may not change routes
   * @throws IOException if the interfaces cannot be listed at startup, or the HTTP port is in use
   */
  public void run() throws IOException, InterruptedException {
    var unused = interfaces.refresh();
    Optional<PageServer> httpServer =
        options.http().isEmpty() ? Optional.empty() : Optional.of(listen(options.http().get()));
    try (RouteMonitor monitor = new RouteMonitor(IpCommand.DEFAULT, readSchedule)) {
      monitor.start();
      maintain();
    } catch (CompletionException e) {
      throw new IllegalStateException("a thread of the route service failed", e.getCause());
    } finally {
      httpServer.ifPresent(PageServer::close);
    }
  }

  private void maintain() throws RoutesForbiddenException, InterruptedException {
    // Adopt the kernel's routes before the first answer arrives.
    var unused = kernelSync.sync();
    LOG.info(
        "event=routes_begun started; adopted {} of the kernel's existing routes (protocol {})",
        plan.stats().routes(),
        options.protocol());
    CompletableFuture<Void> querying = start("delegations", delegationSync::run);
    CompletableFuture<Void> probing = start("probes", prober::run);
    int reported = 0;
    int recoveries = 0;
    long deadline = 0;
    while (!querying.isDone() && !probing.isDone()) {
      long nextUpdateNanos = System.nanoTime() + UPDATE_INTERVAL_NANOS_MIN;
      int seen = delegations.recoveries();
      if (seen != recoveries) {
        recoveries = seen;
        deadline = System.nanoTime() + NextHopProber.SETTLE_NANOS;
      }
      boolean isComplete =
          seen != reported && (delegations.areProbesSettled() || System.nanoTime() - deadline >= 0);
      boolean hasEndedRound = delegations.hasEndedRound();
      delegations.maintain(refreshInterfaces());
      isKernelFailing = !kernelSync.sync();
      if (hasEndedRound) {
        delegations.startProbes();
      }
      if (!isKernelFailing && isComplete) {
        reported = seen;
        delegations.logProbeResults();
        RoutePlan.Stats stats = plan.stats();
        LOG.info(
            "event=routes_complete routes={} added={} replaced={} removed={} left_out={}"
                + " addresses={} applied the first answer after startup or an outage to the kernel (routes:"
                + " installed now; added, replaced, removed: totals since startup; left_out:"
                + " delegated prefixes without a route; addresses: further routes to leased addresses)",
            stats.routes(),
            stats.added(),
            stats.replaced(),
            stats.removed(),
            delegations.skippedCount(),
            stats.addresses());
      }
      long waitNanos = seen != reported && !isComplete ? deadline - System.nanoTime() : TICK_NANOS;
      if (changed.tryAcquire(Math.min(waitNanos, TICK_NANOS), TimeUnit.NANOSECONDS)) {
        TimeUnit.NANOSECONDS.sleep(nextUpdateNanos - System.nanoTime());
        changed.drainPermits();
      }
    }
    close();
    probing.join();
    querying.join();
    LOG.info("event=routes_ended stopped; routes left in the kernel: {}", plan.stats().routes());
  }

  private boolean refreshInterfaces() {
    try {
      return interfaces.refresh();
    } catch (IOException e) {
      LOG.warn(
          "event=interfaces_unreadable cannot list this host's interfaces; using the last known"
              + " ones: {}",
          e.getMessage());
      return false;
    }
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  private CompletableFuture<Void> start(String name, Task task) {
    CompletableFuture<Void> running = new CompletableFuture<>();
    new DaemonThreads(name)
        .newThread(
            () -> {
              try {
                task.run();
                running.complete(null);
              } catch (InterruptedException | RuntimeException | Error e) {
                running.completeExceptionally(e); // stops the service, which is then restarted
              } finally {
                wake();
              }
            })
        .start();
    return running;
  }

  private PageServer listen(InetSocketAddress address) throws IOException {
    PrometheusRegistry registry = new PrometheusRegistry();
    RouteMetrics.register(
        registry, plan, delegations, delegationSync::subscribedCount, () -> isKernelFailing);
    try {
      return PageServer.start(
          address,
          Optional.empty(),
          request ->
              switch (request.path()) {
                case "/readyz" -> readinessPage();
                case "/metrics" ->
                    new PageResponse(
                        PageResponse.OK,
                        PrometheusTextFormatter.CONTENT_TYPE,
                        PrometheusTextFormatter.format(registry.scrape()));
                default -> PageResponse.NOT_FOUND;
              },
          PageServer.REQUEST_TIMEOUT);
    } catch (IOException e) {
      throw new IOException("--http: cannot listen on " + address + ": " + e.getMessage(), e);
    }
  }

  private PageResponse readinessPage() {
    String problem = delegations.unavailableReason();
    if (problem.isEmpty() && isKernelFailing) {
      problem = "the kernel's routes cannot be read or changed; see event=kernel_routes_failed";
    }
    return ReadinessPage.page(problem, plan.stats(), delegations.skippedCount());
  }

  /**
   * Queries once and prints the input for {@code ip -6 -batch}, without changing any route.
   *
   * @return the first failure if no query was answered; otherwise empty
   * @throws IOException if the kernel's routes cannot be read, or there is nothing to query
   */
  public Optional<QueryResult> print(PrintWriter out) throws IOException, InterruptedException {
    var unused = interfaces.refresh();
    new KernelRouteReader(plan, kernel).readAll();
    BulkQueryRounds.Round round =
        delegationSync
            .queryOnce()
            .orElseThrow(() -> new IOException(delegations.unavailableReason()));
    prober.settle();
    delegations.logProbeResults();
    var unusedRefusals =
        new DryRunRoutes(kernel, out, options.protocol(), interfaces.get())
            .change(plan::takeChanges);
    return round.answered.isEmpty() ? round.failure() : Optional.empty();
  }

  /** Makes the service query all links and relay-IDs again. Any thread may call this. */
  public void requestResync() {
    LOG.info("event=routes_resync_requested querying all links and relay-IDs again");
    delegationSync.requestResync();
  }

  /** Requests a stop without waiting for it. Any thread may call this. */
  @Override
  public void close() {
    prober.close();
    delegationSync.close();
  }
}
