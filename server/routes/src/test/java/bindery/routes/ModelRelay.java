package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RoutesForbiddenException;
import bindery.wire.ClientData;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Models a Linux relay for {@link RouteModelTest}: its ports, its kernel, and a polling service
 * that consists of the real table, plan and kernel synchronization. Port N has the address
 * 2001:db8:N::1.
 */
final class ModelRelay {
  static final int PORTS = 2;

  private static final int REMOVE_LIMIT_PERMILLE = 100;

  enum PortState {
    WORKING,
    DOWN,
    WITHOUT_ADDRESS
  }

  private final FakeKernelRoutes kernel = new FakeKernelRoutes();
  private final PortState[] ports = {PortState.WORKING, PortState.WORKING};
  private final RelayScope scope;
  private int now;
  private Service service;

  /** One run of the service. It learns of a changed port later than the kernel does. */
  private final class Service {
    private final int started = now;
    private InterfaceSnapshot host = readInterfaces();
    private final RouteCalculator calculator =
        new RouteCalculator(RouteSamples.RULES, Optional.empty(), OptionalLong.empty(), () -> host)
            .forLinks(scope.links());
    private final RoutePlan plan =
        new RoutePlan(
            FakeKernelRoutes.PROTOCOL,
            1_000,
            REMOVE_LIMIT_PERMILLE,
            calculator::isInManagedTable,
            this::seconds);
    private final DelegationTable table =
        new DelegationTable(
            plan, calculator, List.of(), false, this::seconds, () -> Instant.ofEpochSecond(now));
    private final RouteReadSchedule schedule = new RouteReadSchedule(plan, this::nanos);
    private final KernelRouteSync sync =
        new KernelRouteSync(plan, kernel, schedule, Runnable::run, this::nanos);

    private int seconds() {
      return now - started;
    }

    private long nanos() {
      return TimeUnit.SECONDS.toNanos(seconds());
    }
  }

  /**
   * Starts a relay without routes.
   *
   * @param namesLinks whether it queries both links always, or only those with an address
   */
  ModelRelay(boolean namesLinks) {
    scope =
        new RelayScope(
            RouteSamples.REQUESTOR,
            List.of(),
            IntStream.range(0, namesLinks ? PORTS : 0).mapToObj(i -> link(i).link()).toList());
    kernel.nextHopError = this::nextHopError;
    service = start();
  }

  static QuerySubject link(int number) {
    return RouteSamples.link("2001:db8:" + number + "::1");
  }

  private Service start() {
    Service started = new Service();
    kernel.listeners.clear();
    kernel.listeners.add(started.schedule);
    sync(started);
    return started;
  }

  void restart() {
    service = start();
  }

  int now() {
    return now;
  }

  boolean isWorking(int link) {
    return link < PORTS && ports[link] == PortState.WORKING;
  }

  void setPort(int port, PortState state) {
    ports[port] = state;
    if (state == PortState.DOWN) {
      kernel.clear("eth" + port);
    }
    service.schedule.onInterfaceChange("eth" + port, state != PortState.WORKING);
  }

  // A port that loses its address keeps its routes, but accepts no further global next hop.
  private String nextHopError(Route route) {
    return switch (ports[Integer.parseInt(route.device().substring("eth".length()))]) {
      case WORKING -> "";
      case DOWN -> "Nexthop device is not up.";
      case WITHOUT_ADDRESS -> route.nextHop().isLinkLocal() ? "" : "No route to host";
    };
  }

  private InterfaceSnapshot readInterfaces() {
    return new InterfaceSnapshot(IntStream.range(0, PORTS).mapToObj(this::readPort).toList());
  }

  private HostInterface readPort(int port) {
    return new HostInterface(
        "eth" + port,
        port + 1,
        HostInterface.Kind.PORT,
        ports[port] != PortState.DOWN,
        Route.MAIN_TABLE,
        isWorking(port) ? List.of(new HostInterface.Address(link(port).link(), 64)) : List.of(),
        "",
        Ipv6Address.UNSPECIFIED);
  }

  void refreshInterfaces() {
    InterfaceSnapshot host = readInterfaces();
    if (!host.devices().equals(service.host.devices())) {
      service.host = host;
      service.table.recompute();
    }
  }

  /**
   * Runs one poll, in the order of {@link DelegationSync}.
   *
   * @param holders answers queries by address if Kea answers; empty if a node does
   * @return how many routes the remove limit holds
   */
  int poll(
      Function<QuerySubject, List<ClientData>> answers,
      Optional<Function<Ipv6Prefix, Optional<ClientData>>> holders) {
    DelegationTable table = service.table;
    Set<QuerySubject> subjects = scope.subjects(service.host, Optional.empty());
    table.retain(subjects);
    table.beginRound();
    for (QuerySubject subject : subjects) {
      answers.apply(subject).forEach(data -> table.onAnswer(subject, data, holders.isPresent()));
    }
    var unused = table.endRound(subjects, holders.isPresent() ? subjects : Set.of(), Set.of());
    if (holders.isPresent()) {
      table.omittedByFallback(subjects).stream()
          .sorted(Comparator.naturalOrder())
          .forEach(
              prefix ->
                  holders.get().apply(prefix).ifPresent(data -> table.onHolder(prefix, data)));
    }
    return service.plan.removeMissing(device -> true);
  }

  /** Lets time pass, and then applies the plan to the kernel. */
  void tick(int seconds) {
    now += seconds;
    sync(service);
  }

  private static void sync(Service service) {
    try {
      var unused = service.sync.sync();
    } catch (RoutesForbiddenException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the routes in the kernel. */
  Map<Ipv6Prefix, Route> routes() {
    Map<Ipv6Prefix, Route> routes = new HashMap<>();
    kernel.all().forEach(route -> routes.put(route.prefix(), route));
    return routes;
  }
}
