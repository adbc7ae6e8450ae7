package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.Route;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Collects the kernel's routes for a few prefixes, and judges whether their traffic takes the right
 * route. This is step 5 of a {@link RouteExplainer}. Not thread-safe.
 */
final class KernelRouteCheck implements Consumer<KernelRoute> {
  private static final String SERVICE_REMEDY =
      "Run systemctl status bindery-routes. Start the service, or restart it if its settings have"
          + " changed. If it runs, wait for one poll, and then read journalctl -u bindery-routes.";

  private final List<Ipv6Prefix> prefixes;
  private final Optional<Ipv6Address> address;
  private final Predicate<KernelRoute> isOwn;
  private final int routesMax;
  private final List<KernelRoute> routes = new ArrayList<>();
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
    ownCount += isOwn.test(route) ? 1 : 0;
    // The kernel lists an expired route until its garbage collection runs, but does not use it.
    if (route.expires() >= 0
        && prefixes.stream().anyMatch(prefix -> competes(route.route().prefix(), prefix))) {
      routes.add(route);
    }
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
    if (route.nextHop().equals(wanted.nextHop()) && route.device().equals(wanted.device())) {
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
