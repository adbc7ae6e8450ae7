package bindery.routes;

import bindery.http.PageResponse;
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
 * 2001:db8:N::1. A spare port without clients can join the network of port 0.
 */
final class ModelRelay {
  static final int PORTS = 2;
  static final String SPARE = "eth" + PORTS;

  private static final int REMOVE_LIMIT_PERMILLE = 100;

  enum PortState {
    WORKING,
    DOWN,
    WITHOUT_ADDRESS,
    ABSENT
  }

  enum Settings {
    /** The service queries the links on which a port has an address. */
    DEFAULT,
    /** {@code BINDERY_LINK} names both links. */
    LINKS,
    /** {@code BINDERY_LINK} and {@code BINDERY_INTERFACE} name port 0, which has all clients. */
    INTERFACE
  }

  private final FakeKernelRoutes kernel = new FakeKernelRoutes();
  private final PortState[] ports = {PortState.WORKING, PortState.WORKING, PortState.ABSENT};
  private final Optional<String> device;
  private final RelayScope scope;
  private int now;
  private Service service;

  /** One run of the service. It learns of a changed port later than the kernel does. */
  private final class Service {
    private final int started = now;
    private InterfaceSnapshot host = readInterfaces();
    private final RouteCalculator calculator =
        new RouteCalculator(RouteSamples.RULES, device, OptionalLong.empty(), () -> host)
            .forLinks(scope.links());
    private final RoutePlan plan =
        new RoutePlan(
            FakeKernelRoutes.PROTOCOL,
            1_000,
            AddressRouting.SEPARATE,
            1_000,
            REMOVE_LIMIT_PERMILLE,
            calculator::isInManagedTable,
            this::seconds);
    private final DelegationTable table =
        new DelegationTable(
            plan, calculator, List.of(), this::seconds, () -> Instant.ofEpochSecond(now));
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

  /** Starts a relay without routes. */
  ModelRelay(Settings settings) {
    device = settings == Settings.INTERFACE ? Optional.of("eth0") : Optional.empty();
    scope =
        new RelayScope(
            RouteSamples.REQUESTOR,
            List.of(),
            IntStream.range(0, settings == Settings.DEFAULT ? 0 : clientPorts())
                .mapToObj(i -> link(i).link())
                .toList());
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

  /** Returns the number of ports that have clients. */
  int clientPorts() {
    return device.isPresent() ? 1 : PORTS;
  }

  /** Returns whether a link's port is up, and is the only one with an address on that link. */
  boolean isWorking(int link) {
    return link < PORTS
        && ports[link] == PortState.WORKING
        && (link != 0 || ports[PORTS] != PortState.WORKING);
  }

  void setPort(int port, PortState state) {
    ports[port] = state;
    if (state == PortState.DOWN || state == PortState.ABSENT) {
      kernel.clear("eth" + port);
    }
    service.schedule.onInterfaceChange("eth" + port, state != PortState.WORKING);
  }

  // A port that loses its address keeps its routes, but accepts no further global next hop.
  private String nextHopError(Route route) {
    return switch (ports[Integer.parseInt(route.device().substring("eth".length()))]) {
      case WORKING -> "";
      case DOWN -> "Nexthop device is not up.";
      case ABSENT -> "No such device";
      case WITHOUT_ADDRESS -> route.nextHop().isLinkLocal() ? "" : "No route to host";
    };
  }

  private InterfaceSnapshot readInterfaces() {
    return new InterfaceSnapshot(
        IntStream.range(0, ports.length)
            .filter(port -> ports[port] != PortState.ABSENT)
            .mapToObj(this::readPort)
            .toList());
  }

  private HostInterface readPort(int port) {
    Ipv6Address address = port == PORTS ? Ipv6Address.parse("2001:db8:0::2") : link(port).link();
    return new HostInterface(
        "eth" + port,
        port + 1,
        HostInterface.Kind.PORT,
        ports[port] != PortState.DOWN,
        Route.MAIN_TABLE,
        ports[port] == PortState.WORKING
            ? List.of(new HostInterface.Address(address, 64))
            : List.of(),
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
    Set<QuerySubject> subjects = scope.subjects(service.host, device);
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

  /** Returns whether the service queries a link now. */
  boolean queries(int link) {
    return scope.subjects(service.host, device).contains(link(link));
  }

  /** Returns whether the service has a route for a prefix, even one that the kernel refuses. */
  boolean plans(Ipv6Prefix prefix) {
    return service.plan.contains(prefix);
  }

  /** Returns the values of the gauges. */
  RoutePlan.Stats stats() {
    return service.plan.stats();
  }

  /** Returns whether {@code /readyz} has the status 200. */
  boolean isReady() {
    return ReadinessPage.page("", stats(), service.table.skippedCount()).status()
        == PageResponse.OK;
  }

  /** Returns the routes in the kernel. */
  Map<Ipv6Prefix, Route> routes() {
    Map<Ipv6Prefix, Route> routes = new HashMap<>();
    kernel.all().forEach(route -> routes.put(route.prefix(), route));
    return routes;
  }
}
