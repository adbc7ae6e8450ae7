package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.Forwarding;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Collects the kernel's routes for a few prefixes, and judges whether their traffic takes the right
 * route. This is step 5 of a {@link RouteExplainer}. It also keeps the routes that a {@link
 * LastHopReport} needs. Not thread-safe.
 */
final class KernelRouteCheck implements Consumer<KernelRoute> {
  private static final String SERVICE_REMEDY =
      "Run systemctl status bindery-routes. Start the service, or restart it if its settings have"
          + " changed. If it runs, wait for one poll, and then read journalctl -u bindery-routes.";

  private static final int LONGER_ROUTES_MAX = 10_000;

  private static final Ipv6Prefix GLOBAL_UNICAST = Ipv6Prefix.parse("2000::/3");

  private final List<Ipv6Prefix> prefixes;
  private final Optional<Ipv6Address> address;
  private final Predicate<KernelRoute> isOwn;
  private final int routesMax;
  private final List<KernelRoute> routes = new ArrayList<>();
  private final List<Route> longer = new ArrayList<>();
  private final List<KernelRoute> defaults = new ArrayList<>();
  private final Set<String> clientPorts = new HashSet<>();
  private final Map<Long, Ipv6Prefix> largestRemoteByTable = new HashMap<>();
  private int ownCount;

  /**
   * Creates a check that has seen no route yet.
   *
   * @param address an address of the customer, which no longer prefix may take
   */
  KernelRouteCheck(
      List<Ipv6Prefix> prefixes,
      Optional<Ipv6Address> address,
      Predicate<KernelRoute> isOwn,
      int routesMax) {
    this.prefixes = prefixes;
    this.address = address;
    this.isOwn = isOwn;
    this.routesMax = routesMax;
  }

  @Override
  public void accept(KernelRoute route) {
    if (isOwn.test(route)) {
      ownCount += route.metric() == RouteChange.METRIC ? 1 : 0; // Addresses have their own limit.
      clientPorts.add(route.route().device());
    }
    // The kernel lists an expired route until its garbage collection runs, but does not use it.
    if (route.expires() < 0) {
      return;
    }
    Ipv6Prefix routed = route.route().prefix();
    if (routed.length() == 0) {
      defaults.add(route);
    }
    if (!isOwn.test(route) && GLOBAL_UNICAST.contains(routed) && leadsToRouter(route.route())) {
      largestRemoteByTable.merge(
          route.route().table(),
          routed,
          (one, other) -> other.length() < one.length() ? other : one);
    }
    if (prefixes.stream().anyMatch(prefix -> competes(routed, prefix))) {
      routes.add(route);
    }
    if (longer.size() < LONGER_ROUTES_MAX
        && prefixes.stream().anyMatch(prefix -> isInside(routed, prefix))) {
      longer.add(route.route());
    }
  }

  // A multipath route has neither a next hop nor an interface of its own.
  private static boolean leadsToRouter(Route route) {
    return !route.nextHop().isUnspecified() || route.device().isEmpty();
  }

  private static boolean isInside(Ipv6Prefix routed, Ipv6Prefix prefix) {
    return routed.length() > prefix.length() && prefix.contains(routed);
  }

  private Stream<Route> routesInside(Route wanted) {
    return longer.stream()
        .filter(each -> each.table() == wanted.table() && isInside(each.prefix(), wanted.prefix()));
  }

  /**
   * Returns the longer routes that lead a part of the prefix elsewhere. A network of the customer's
   * own port is not among them, because its link may be numbered from the prefix (RFC 6603).
   */
  List<Route> longerRoutes(Route wanted) {
    return routesInside(wanted)
        .filter(each -> !each.hasSameTarget(wanted))
        .filter(each -> !(each.nextHop().isUnspecified() && each.device().equals(wanted.device())))
        .toList();
  }

  /**
   * Returns the address that the operator gave. Otherwise returns the prefix's first host address,
   * or its last if a longer route takes the first.
   */
  Ipv6Address sampleAddress(Route wanted) {
    Ipv6Prefix prefix = wanted.prefix();
    Ipv6Address first = firstHost(prefix);
    boolean isTaken = routesInside(wanted).anyMatch(each -> each.prefix().contains(first));
    return address
        .filter(prefix::contains)
        .orElse(isTaken ? withBitsSet(prefix.address(), prefix.length()) : first);
  }

  /**
   * Returns addresses to which a customer may send: one for the default route, and one in the
   * table's largest remote network, because a router with a full table may have no default route.
   */
  List<Ipv6Address> remoteAddresses(long table) {
    Ipv6Prefix largest = largestRemoteByTable.get(table);
    return largest == null
        ? List.of(Forwarding.REMOTE_ADDRESS)
        : List.of(Forwarding.REMOTE_ADDRESS, firstHost(largest));
  }

  private static Ipv6Address firstHost(Ipv6Prefix prefix) {
    return withBitsSet(prefix.address(), Math.max(prefix.length(), 127));
  }

  private static Ipv6Address withBitsSet(Ipv6Address address, int fromBit) {
    byte[] bytes = address.toArray();
    for (int bit = fromBit; bit < bytes.length * Byte.SIZE; bit++) {
      bytes[bit / Byte.SIZE] |= (byte) (0x80 >> (bit % Byte.SIZE));
    }
    return Ipv6Address.of(bytes);
  }

  /**
   * Guesses where a port's traffic arrives: on the interface of its table's default route, or else
   * on the first one in its VRF that has an address and no clients.
   */
  Optional<String> uplink(HostInterface port, InterfaceSnapshot host) {
    Stream<HostInterface> byDefaultRoute =
        defaults.stream()
            .filter(each -> each.route().table() == port.table())
            .sorted(Comparator.comparingLong(KernelRoute::metric))
            .flatMap(each -> host.findByName(each.route().device()).stream());
    Stream<HostInterface> withoutClients =
        host.devices().stream()
            .filter(each -> each.table() == port.table() && !each.addresses().isEmpty())
            .filter(each -> !each.equals(port) && !clientPorts.contains(each.name()));
    return Stream.concat(byDefaultRoute, withoutClients)
        .filter(HostInterface::canRoute)
        .map(HostInterface::name)
        .findFirst();
  }

  private boolean competes(Ipv6Prefix routed, Ipv6Prefix prefix) {
    return routed.equals(prefix)
        || (prefix.contains(routed) && address.filter(routed::contains).isPresent());
  }

  /** Returns a route for exactly this prefix, in any table. */
  Optional<Route> anyRoute(Ipv6Prefix prefix) {
    return routes.stream()
        .map(KernelRoute::route)
        .filter(route -> route.prefix().equals(prefix))
        .findFirst();
  }

  Finding judge(Route wanted, HostInterface port) {
    Optional<KernelRoute> used =
        routes.stream()
            .filter(each -> each.route().table() == wanted.table())
            .filter(each -> competes(each.route().prefix(), wanted.prefix()))
            .min(
                Comparator.<KernelRoute>comparingInt(each -> -each.route().prefix().length())
                    .thenComparingLong(KernelRoute::metric));
    if (used.isEmpty()) {
      return absent(wanted, port);
    }
    KernelRoute found = used.get();
    Route route = found.route();
    if (route.hasSameTarget(wanted)) {
      String note = route.table() == port.table() ? "" : ", if ip -6 rule selects that table";
      return Finding.passed("the kernel has the route " + route + note);
    }
    if (isOwn.test(found)) {
      return new Finding("the kernel has the outdated route " + route, SERVICE_REMEDY);
    }
    return new Finding(
        "a foreign route (protocol %d) takes the traffic: %s"
            .formatted(
                found.protocol(),
                found.hasSingleNextHop() ? route : route.prefix() + " without a single next hop"),
        "Remove that route, or filter it out in the program that adds it. The service never changes"
            + " foreign routes.");
  }

  private Finding absent(Route wanted, HostInterface port) {
    String text = "the kernel lacks the route " + wanted;
    if (!wanted.nextHop().isLinkLocal() && !port.isOnLink(wanted.nextHop())) {
      return new Finding(
          text + ", and its next hop is on no network of " + port.name(),
          "Give " + port.name() + " an address on the network of the next hop.");
    }
    if (ownCount >= routesMax) {
      return new Finding(
          text + ", and the service has reached its limit of routes, " + routesMax,
          "Raise BINDERY_ROUTES_MAX, and restart the service.");
    }
    return new Finding(text, SERVICE_REMEDY);
  }
}
