package bindery.routes;

import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceMonitor;
import bindery.routes.kernel.IpCommand;
import bindery.routes.kernel.IpForwarding;
import bindery.routes.kernel.IpRoutes;
import bindery.routes.kernel.NeighborProbe;
import bindery.routes.kernel.Route;
import bindery.wire.ClientData;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Follows one customer's lease to the kernel's route, and prints each step until one fails. It
 * decides with the same classes as the {@link RouteService}, and changes no route. Not thread-safe.
 *
 * <ol>
 *   <li>The server has the lease.
 *   <li>The relay queries the lease's link.
 *   <li>The bulk answer arrives, and has the lease.
 *   <li>The lease has a port and a next hop.
 *   <li>The kernel has that route.
 * </ol>
 *
 * <p>A {@link LastHopReport} follows for each route that is installed.
 */
public final class RouteExplainer {
  private final RouteOptions options;
  private final PrintWriter out;
  private final LongSupplier nanos;
  private final InterfaceMonitor interfaces;
  private final RouteCalculator calculator;
  private final RoutePlan plan;
  private final DelegationTable table;

  public RouteExplainer(RouteOptions options, PrintWriter out) {
    this.options = options;
    this.out = out;
    long startNanos = System.nanoTime();
    nanos = () -> System.nanoTime() - startNanos;
    IntSupplier seconds = () -> (int) TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong());
    interfaces = InterfaceMonitor.ofThisHost(IpCommand.DEFAULT, nanos);
    calculator = RouteCalculator.of(options, interfaces);
    plan = RoutePlan.of(options, calculator, seconds);
    table =
        new DelegationTable(
            plan, calculator, options.scope().relays(), seconds, InstantSource.system());
  }

  /**
   * Prints the steps, and returns whether each of the customer's routes is installed.
   *
   * @throws IOException if this host's interfaces or routes cannot be read
   */
  public boolean explain(CustomerKey customer) throws IOException, InterruptedException {
    var unused = interfaces.refresh();
    try (BulkQueryRounds bulk =
        new BulkQueryRounds(options.servers(), options.client(), options.scope())) {
      CustomerSearch search = new CustomerSearch(options, bulk, customer, table::wantsRoute);
      if (!print(1, search.run(options.scope().subjects(interfaces.get(), options.device())))) {
        return false;
      }
      Map<LeaseKey, ClientData> leases = search.leases();
      KernelRouteCheck kernel = readKernel(leases, customer);
      BulkAnswerCheck answers = new BulkAnswerCheck(options, interfaces.get(), leases);
      answers.run(bulk, table::onAnswer);
      probe();

      boolean areInstalled = true;
      for (LeaseKey lease : leases.keySet()) {
        if (leases.size() > 1) {
          out.println(lease.prefix() + ":");
        }
        areInstalled &= explain(lease, answers, kernel);
      }
      return areInstalled;
    }
  }

  private KernelRouteCheck readKernel(Map<LeaseKey, ClientData> leases, CustomerKey customer)
      throws IOException {
    KernelRouteCheck check =
        new KernelRouteCheck(
            leases.keySet().stream().map(LeaseKey::prefix).toList(),
            customer.address(),
            plan::isOwn,
            options.routesMax());
    // As in the service, a confirmed route stays while its customer answers no probe.
    new IpRoutes(IpCommand.DEFAULT, options.protocol(), interfaces)
        .read(check.andThen(plan::recordOwnRoute));
    return check;
  }

  private void probe() throws InterruptedException {
    DelegationTracker tracker = new DelegationTracker(plan, table, () -> {}, nanos);
    try (NextHopProber prober =
        new NextHopProber(new NeighborProbe(IpCommand.DEFAULT), interfaces, tracker)) {
      prober.settle();
    }
  }

  private boolean explain(LeaseKey lease, BulkAnswerCheck answers, KernelRouteCheck kernel)
      throws InterruptedException {
    Ipv6Prefix prefix = lease.prefix();
    if (!print(2, answers.judgeScope(lease)) || !print(3, answers.judgeAnswer(lease))) {
      return printEarlierRoute(kernel, prefix);
    }
    Optional<RouteCalculator.Result> result = table.resultOf(prefix);
    if (result.isEmpty()) {
      return print(
          4, Finding.passed("the address needs no route, because it is on its port's network"));
    }
    if (result.get() instanceof RouteCalculator.Skipped skipped) {
      String reason = skipped.reason().isEmpty() ? "the port is not probed yet" : skipped.reason();
      var unused = print(4, new Finding(reason, skipped.cause().remedy()));
      return printEarlierRoute(kernel, prefix);
    }
    Route route = ((RouteCalculator.Routed) result.get()).route();
    Optional<HostInterface> port = interfaces.get().findByName(route.device());
    if (!print(4, judgePort(route, port)) || !print(5, kernel.judge(route, port.orElseThrow()))) {
      return false;
    }
    new LastHopReport(IpForwarding.OF_THIS_HOST, kernel, interfaces.get(), out)
        .print(route, port.orElseThrow(), table.checks().doubt(prefix));
    return true;
  }

  // The service uses the interface of --interface without checking it.
  private static Finding judgePort(Route route, Optional<HostInterface> port) {
    if (port.isEmpty()) {
      return new Finding(
          "this host has no interface " + route.device(), SkipCause.OTHER_INTERFACE.remedy());
    }
    return port.get().isUp()
        ? Finding.passed("the next hop is " + route.nextHop() + " on " + route.device())
        : new Finding("the port " + route.device() + " is down", "Bring it up.");
  }

  /** Prints a route that the customer may still be using, and returns false. */
  private boolean printEarlierRoute(KernelRouteCheck kernel, Ipv6Prefix prefix) {
    kernel.anyRoute(prefix).ifPresent(route -> out.println("   The kernel still has " + route));
    return false;
  }

  /** Prints a step, and returns whether it has passed. */
  private boolean print(int step, Finding finding) {
    out.println(step + (finding.hasPassed() ? ". ok: " : ". FAILED: ") + finding.text());
    if (!finding.hasPassed()) {
      out.println("   " + finding.remedy());
    }
    out.flush();
    return finding.hasPassed();
  }
}
