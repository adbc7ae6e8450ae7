package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** A kernel's routes as a plain map: by prefix, and by metric as Linux tells them apart. */
final class ModelKernel implements KernelRoutes {
  /** That of a route set by hand. */
  static final int BOOT = 3;

  static final int PROTOCOL = 154;

  private record Key(Ipv6Prefix prefix, long metric, long table) {}

  private final Map<Key, HeldRoute> routes = new HashMap<>();

  /** All that it was told to do, in the words of iproute2. */
  final List<String> lines = new ArrayList<>();

  /** Prefixes whose changes it refuses, with its word for that. */
  final Map<Ipv6Prefix, String> refusing = new HashMap<>();

  int readings;
  boolean isBroken;

  static Route route(String text) {
    String[] words = text.split(" ", -1);
    long table = words.length > 6 ? Long.parseLong(words[6]) : Route.MAIN_TABLE;
    return new Route(Ipv6Prefix.parse(words[0]), Ipv6Address.parse(words[2]), words[4], table);
  }

  /** Somebody sets a route. */
  void put(String route, int protocol, long metric, long expires) {
    HeldRoute held = new HeldRoute(route(route), protocol, metric, expires);
    routes.put(new Key(held.route().prefix(), metric, held.route().table()), held);
  }

  /** What a host that starts anew has. */
  void clear() {
    routes.clear();
  }

  /** Its routes of that protocol. */
  List<String> of(int protocol) {
    TreeMap<String, String> found = new TreeMap<>();
    routes.values().stream()
        .filter(held -> held.protocol() == protocol)
        .forEach(held -> found.put(held.route().toString(), ""));
    return List.copyOf(found.keySet());
  }

  @Override
  public void read(Consumer<HeldRoute> receiver) throws IOException {
    readings++;
    if (isBroken) {
      throw new IOException("broken");
    }
    List.copyOf(routes.values()).forEach(receiver);
  }

  @Override
  public List<Refusal> change(IntFunction<List<RouteChange>> next) throws IOException {
    List<Refusal> refusals = new ArrayList<>();
    for (List<RouteChange> changes = next.apply(2); !changes.isEmpty(); changes = next.apply(2)) {
      for (RouteChange change : changes) {
        lines.add(change.line(PROTOCOL));
        Ipv6Prefix prefix = change.route().prefix();
        Key key = new Key(prefix, RouteChange.METRIC, change.route().table());
        if (refusing.containsKey(prefix)) {
          refusals.add(new Refusal(prefix, refusing.get(prefix)));
        } else if (change.kind() == RouteChange.Kind.REMOVE) {
          routes.remove(key);
        } else if (change.kind() == RouteChange.Kind.ADD && routes.containsKey(key)) {
          refusals.add(new Refusal(prefix, "File exists"));
        } else {
          routes.put(
              key, new HeldRoute(change.route(), PROTOCOL, RouteChange.METRIC, change.expires()));
        }
      }
    }
    if (isBroken) {
      throw new IOException("broken");
    }
    return refusals;
  }

  @Override
  public long count() {
    return routes.size();
  }
}
