package bindery.routes;

import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.ForeignRouteSet;
import bindery.routes.kernel.KernelRoute;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Holds the foreign routes that one read of all routing tables has found. Not thread-safe. */
final class ForeignRouteScan {
  private final ForeignRouteSet routes = new ForeignRouteSet();
  private final Map<Ipv6Prefix, String> conflicts = new LinkedHashMap<>();
  private int conflictCount;

  ForeignRouteSet routes() {
    return routes;
  }

  /** Records a route for a delegated prefix that does not lead to the prefix's client. */
  void addConflict(KernelRoute conflict) {
    conflictCount++;
    if (conflicts.size() < RoutePlan.REPORTED_MAX) {
      conflicts.put(
          conflict.route().prefix(),
          conflict.hasSingleNextHop()
              ? "via " + conflict.route().nextHop()
              : "without a single next hop");
    }
  }

  int conflictCount() {
    return conflictCount;
  }

  List<String> describeConflicts() {
    return conflicts.entrySet().stream()
        .map(entry -> entry.getKey() + " " + entry.getValue())
        .toList();
  }
}
