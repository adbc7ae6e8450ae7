package bindery.routes;

import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Connects a real delegation table, route calculator and plan to a {@link FakeKernelRoutes}. */
final class RoutePipelineFixture {
  final FakeKernelRoutes kernel = new FakeKernelRoutes();
  final RoutePlan plan;
  final DelegationTable table;
  InterfaceSnapshot host;
  int now;

  RoutePipelineFixture(int routesMax, HostInterface... devices) {
    this(routesMax, AddressRouting.SEPARATE, devices);
  }

  RoutePipelineFixture(int routesMax, AddressRouting addresses, HostInterface... devices) {
    this(routesMax, addresses, 1_000, devices);
  }

  RoutePipelineFixture(
      int routesMax, AddressRouting addresses, int removeLimitPermille, HostInterface... devices) {
    host = RouteSamples.host(devices);
    RouteCalculator calculator =
        new RouteCalculator(RouteSamples.RULES, Optional.empty(), OptionalLong.empty(), () -> host);
    plan =
        new RoutePlan(
            FakeKernelRoutes.PROTOCOL,
            routesMax,
            addresses,
            routesMax,
            removeLimitPermille,
            calculator::isInManagedTable,
            () -> now);
    table =
        new DelegationTable(
            plan, calculator, List.of(), () -> now, () -> Instant.ofEpochSecond(now));
  }

  /** Reads the kernel's routes, as the service does at startup. */
  void read() throws IOException {
    new KernelRouteReader(plan, kernel).readAll();
  }

  /** Applies the plan, and returns the kernel's routes. */
  List<String> routes() {
    try {
      kernel
          .change(plan::takeChanges)
          .forEach(refusal -> plan.markRefused(refusal.kind(), refusal.prefix()));
      plan.endChanges();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return kernel.routesOf(FakeKernelRoutes.PROTOCOL);
  }
}
