package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.KernelRoute;
import bindery.routes.kernel.KernelRoutes;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteChange;
import bindery.routes.kernel.RouteMonitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * Simulates the kernel's routing tables with a map keyed, as in Linux, by prefix, metric and table.
 */
public final class FakeKernelRoutes implements KernelRoutes {
  /** The protocol number of manual routes. */
  static final int BOOT = 3;

  static final int PROTOCOL = 154;

  private record Key(Ipv6Prefix prefix, long metric, long table) {}

  private final Map<Key, KernelRoute> routes = new HashMap<>();

  /** All submitted changes, in iproute2 syntax. */
  final List<String> lines = new ArrayList<>();

  /** The prefixes whose changes are refused, with the error message. */
  final Map<Ipv6Prefix, String> errorsByPrefix = new HashMap<>();

  /** The prefixes that a listing skips, as in a table that changes meanwhile. */
  final Set<Ipv6Prefix> skipped = new HashSet<>();

  final List<RouteMonitor.Listener> listeners = new ArrayList<>();

  /**
   * Returns the error for a next hop that the kernel does not accept; empty if it does. As in
   * Linux, this check precedes the search for a duplicate, and a removal has none.
   */
  Function<Route, String> nextHopError = route -> "";

  Runnable duringRead = () -> {};
  Runnable duringChange = () -> {};
  int readCount;
  int ownReadCount;
  boolean isBroken;

  public static Route route(String text) {
    String[] words = text.split(" ", -1);
    long table = words.length > 6 ? Long.parseLong(words[6]) : Route.MAIN_TABLE;
    return new Route(Ipv6Prefix.parse(words[0]), Ipv6Address.parse(words[2]), words[4], table);
  }

  /** Installs a route directly. */
  void put(String route, int protocol, long metric, long expires) {
    KernelRoute kernelRoute = new KernelRoute(route(route), protocol, metric, expires);
    store(new Key(kernelRoute.route().prefix(), metric, kernelRoute.route().table()), kernelRoute);
  }

  /** Removes all routes, as a reboot does. */
  void clear() {
    List.copyOf(routes.keySet()).forEach(this::delete);
  }

  /** Removes the routes of an interface, as the kernel does when it goes down. */
  void clear(String device) {
    Map.copyOf(routes)
        .forEach(
            (key, route) -> {
              if (route.route().device().equals(device)) {
                delete(key);
              }
            });
  }

  List<Route> all() {
    return routes.values().stream().map(KernelRoute::route).toList();
  }

  List<String> routesOf(int protocol) {
    TreeMap<String, String> found = new TreeMap<>();
    routes.values().stream()
        .filter(kernelRoute -> kernelRoute.protocol() == protocol)
        .forEach(kernelRoute -> found.put(kernelRoute.route().toString(), ""));
    return List.copyOf(found.keySet());
  }

  @Override
  public void read(Consumer<KernelRoute> receiver) throws IOException {
    readCount++;
    list().forEach(receiver);
  }

  @Override
  public void readOwn(Consumer<KernelRoute> receiver) throws IOException {
    ownReadCount++;
    list().stream()
        .filter(
            route ->
                route.protocol() == PROTOCOL || route.protocol() == RouteChange.ADDRESS_PROTOCOL)
        .forEach(receiver);
  }

  private List<KernelRoute> list() throws IOException {
    duringRead.run();
    if (isBroken) {
      throw new IOException("broken");
    }
    return routes.values().stream().filter(one -> !skipped.contains(one.route().prefix())).toList();
  }

  @Override
  public List<Refusal> change(IntFunction<List<RouteChange>> next) throws IOException {
    List<Refusal> refusals = new ArrayList<>();
    for (List<RouteChange> changes = next.apply(2); !changes.isEmpty(); changes = next.apply(2)) {
      for (RouteChange change : changes) {
        duringChange.run();
        lines.add(change.toBatchLine(PROTOCOL, RouteSamples.host()));
        Ipv6Prefix prefix = change.route().prefix();
        int protocol = RouteChange.protocol(PROTOCOL, change.isAddress());
        Key key =
            new Key(
                prefix, RouteChange.metric(PROTOCOL, change.isAddress()), change.route().table());
        if (errorsByPrefix.containsKey(prefix)) {
          refusals.add(new Refusal(change.kind(), prefix, errorsByPrefix.get(prefix)));
        } else if (change.kind() == RouteChange.Kind.REMOVE) {
          delete(key);
        } else if (!nextHopError.apply(change.route()).isEmpty()) {
          refusals.add(new Refusal(change.kind(), prefix, nextHopError.apply(change.route())));
        } else if (change.kind() == RouteChange.Kind.ADD && routes.containsKey(key)) {
          refusals.add(new Refusal(change.kind(), prefix, "File exists"));
        } else {
          store(key, new KernelRoute(change.route(), protocol, key.metric(), change.expires()));
        }
      }
    }
    if (isBroken) {
      throw new IOException("broken");
    }
    return refusals;
  }

  private void store(Key key, KernelRoute route) {
    routes.put(key, route);
    listeners.forEach(listener -> listener.onRoute(route, false));
  }

  private void delete(Key key) {
    KernelRoute route = routes.remove(key);
    if (route != null) {
      listeners.forEach(listener -> listener.onRoute(route, true));
    }
  }
}
