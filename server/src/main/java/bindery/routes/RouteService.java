package bindery.routes;

import bindery.client.QueryResult;
import bindery.http.Page;
import bindery.http.PageServer;
import bindery.metric.MetricsText;
import bindery.model.DaemonThreads;
import bindery.model.LineLimit;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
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
 * Keeps a Linux relay's routes to the prefixes that are delegated behind it, from when it is
 * started until it is closed. Whatever ends it leaves the routes in place, and the next one takes
 * them up.
 *
 * <p>One thread queries the servers, each subscription has a thread, and the calling thread watches
 * the interfaces and updates the kernel.
 */
public final class RouteService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RouteService.class);

  private final RouteOptions options;
  private final LiveInterfaces interfaces;
  private final RoutePlan plan;
  private final FollowedDelegations source;
  private final Delegations delegations;
  private final KernelRoutes kernel;
  private final Semaphore changed = new Semaphore(0);
  private final LineLimit failures = new LineLimit(1, Duration.ofMinutes(1), System::nanoTime);
  private volatile boolean isKernelFailing;

  /** Creates one that has not started. */
  public RouteService(RouteOptions options) {
    this.options = options;
    long begun = System.nanoTime();
    LongSupplier nanos = () -> System.nanoTime() - begun;
    IntSupplier seconds = () -> (int) TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong());
    interfaces = LiveInterfaces.ofThisHost(IpCommand.DEFAULT, nanos);
    kernel = new IpRoutes(IpCommand.DEFAULT, options.protocol());
    RouteMaker maker =
        new RouteMaker(options.rules(), options.device(), options.table(), interfaces);
    plan =
        new RoutePlan(
            options.protocol(),
            options.most(),
            options.removeLimitPermille(),
            maker::isInManagedTable,
            seconds);
    delegations =
        new Delegations(
            plan,
            new DelegationTable(plan, maker, options.scope().relays(), seconds),
            this::wake,
            nanos);
    source = new FollowedDelegations(options, interfaces, delegations, nanos);
  }

  private void wake() {
    if (changed.availablePermits() == 0) {
      changed.release();
    }
  }

  /**
   * Keeps the routes until it is closed.
   *
   * @throws RoutesForbiddenException if this process may not change routes
   * @throws IOException if the interfaces cannot be listed at the start, or the HTTP port is taken
   */
  public void run() throws IOException, InterruptedException {
    var unused = interfaces.refresh();
    Optional<PageServer> pages =
        options.http().isEmpty() ? Optional.empty() : Optional.of(listen(options.http().get()));
    try {
      keep(new KernelKeeper(plan, kernel, System::nanoTime));
    } catch (CompletionException e) {
      throw new IllegalStateException("the thread that queries the servers failed", e.getCause());
    } finally {
      pages.ifPresent(PageServer::close);
    }
  }

  private void keep(KernelKeeper keeper) throws RoutesForbiddenException, InterruptedException {
    // What the kernel has is taken up before anybody tells of more.
    var unused = keeper.pass();
    LOG.info(
        "event=routes_begun {} routes of protocol {} were there",
        plan.figures().routes(),
        options.protocol());
    CompletableFuture<Void> running = startSource();
    int recoveries = 0;
    while (!running.isDone()) {
      int seen = delegations.recoveries();
      delegations.maintain(refreshInterfaces());
      isKernelFailing = !keeper.pass();
      if (!isKernelFailing && seen != recoveries) {
        recoveries = seen;
        RoutePlan.Figures figures = plan.figures();
        LOG.info(
            "event=routes_complete routes={} added={} replaced={} removed={} left_out={}",
            figures.routes(),
            figures.added(),
            figures.replaced(),
            figures.removed(),
            delegations.leftOut());
      }
      if (changed.tryAcquire(1, TimeUnit.SECONDS)) {
        changed.drainPermits();
      }
    }
    running.join();
    LOG.info("event=routes_ended {} routes stay", plan.figures().routes());
  }

  private boolean refreshInterfaces() {
    try {
      return interfaces.refresh();
    } catch (IOException e) {
      if (failures.admits()) {
        LOG.warn("event=interfaces_unreadable using the last known interfaces: {}", e.getMessage());
      }
      return false;
    }
  }

  private CompletableFuture<Void> startSource() {
    CompletableFuture<Void> running = new CompletableFuture<>();
    new DaemonThreads("delegations")
        .newThread(
            () -> {
              try {
                source.run();
                running.complete(null);
              } catch (InterruptedException | RuntimeException | Error e) {
                running.completeExceptionally(e); // ends the service, which is started again
              } finally {
                wake();
              }
            })
        .start();
    return running;
  }

  private PageServer listen(InetSocketAddress address) throws IOException {
    PrometheusRegistry registry = new PrometheusRegistry();
    RouteMetrics.register(registry, plan, delegations, source::followed);
    try {
      return PageServer.start(
          address,
          (path, query) ->
              switch (path) {
                case "/readyz" -> ready();
                case "/metrics" ->
                    new Page(Page.OK, MetricsText.TYPE, MetricsText.of(registry.scrape()));
                default -> Page.MISSING;
              },
          PageServer.REQUEST_MAX);
    } catch (IOException e) {
      throw new IOException("--http: cannot listen on " + address + ": " + e.getMessage(), e);
    }
  }

  // Some prefixes without a route are normal, for example those of PPP sessions that are down.
  private Page ready() {
    String problem = delegations.awayReason();
    if (problem.isEmpty() && isKernelFailing) {
      problem = "the kernel's routes cannot be read or changed; see event=kernel_routes_failed";
    }
    RoutePlan.Figures figures = plan.figures();
    int missing = delegations.leftOut() + figures.failing();
    String detail =
        missing == 0 ? "" : missing + " delegated prefixes have no route; see the log\n";
    return problem.isEmpty() && (missing == 0 || figures.routes() > 0)
        ? Page.text(Page.OK, "ready\n" + detail)
        : Page.text(
            Page.UNAVAILABLE, "not ready\n" + (problem.isEmpty() ? "" : problem + "\n") + detail);
  }

  /**
   * Asks once, and prints what {@code ip -6 -batch} would be given; changes nothing.
   *
   * @return how the first query ended, if none was answered; empty if one was
   * @throws IOException if the kernel's routes cannot be read, or there is nothing to ask for
   */
  public Optional<QueryResult> print(PrintWriter out) throws IOException, InterruptedException {
    var unused = interfaces.refresh();
    plan.beginReading();
    kernel.read(plan::held);
    plan.endReading();
    BulkDelegations.Round round =
        source.askOnce().orElseThrow(() -> new IOException(delegations.awayReason()));
    var unusedRefusals = new PrintedRoutes(kernel, out, options.protocol()).change(plan::take);
    return round.answered.isEmpty() ? round.failure() : Optional.empty();
  }

  /** Has it end soon. Any thread. */
  @Override
  public void close() {
    source.close();
  }
}
