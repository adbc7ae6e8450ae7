package bindery.simulator.judge;

import bindery.model.Ipv6Address;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.kea.Lease;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.MalformedMessageException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Judges the routes that a router would get if it rebooted now. */
final class RouteJudge {
  private static final int OPTION_INTERFACE_ID = 18;

  private final SimulatedNode node;
  private final Promises promises;
  private final ScoreCounter counter;

  private record Route(int client, int port) {}

  RouteJudge(SimulatedNode node, Promises promises, ScoreCounter counter) {
    this.node = node;
    this.promises = promises;
    this.counter = counter;
  }

  /**
   * Queries a link, and returns whether each of its customers gets the right route.
   *
   * @param isWarned whether a warning tells the operator that routes may be missing
   */
  boolean judge(int link, boolean isWarned, int now) {
    Optional<List<ClientData>> answer =
        node.queryByLink(Ipv6Address.parse(Lease.linkAddress(link)));
    if (answer.isEmpty()) {
      counter.count(Score.REFUSED, link, () -> "The node refuses the query for link " + link);
      return false;
    }
    Map<Integer, Route> routes = readRoutes(answer.get(), now);
    boolean isComplete = true;
    for (int prefix : promises.prefixes()) {
      if (Lease.linkOf(prefix) == link) {
        for (Promise promise : promises.of(prefix)) {
          isComplete &= judgeRoute(promise, routes.get(prefix), isWarned, now);
        }
      }
    }
    return isComplete;
  }

  private Map<Integer, Route> readRoutes(List<ClientData> answer, int now) {
    Map<Integer, Route> routes = new HashMap<>();
    for (ClientData data : answer) {
      Route route = new Route(Lease.numberOf(data.client().octets().toArray()), portOf(data));
      for (LeaseOption lease : data.leases()) {
        int prefix = Lease.prefixOf(lease.key().prefix().address());
        routes.put(prefix, route);
        if (promises.find(prefix, route.client(), now).isEmpty()) {
          counter.count(
              Score.SURPLUS,
              prefix,
              () ->
                  "Routers get %s/56 for client %s, whose lease has ended"
                      .formatted(Lease.address(prefix), route.client()));
        }
      }
    }
    return routes;
  }

  private static int portOf(ClientData data) {
    if (data.relayData().isEmpty()) {
      return Lease.NO_PORT;
    }
    try {
      return data.relayData()
          .get()
          .hops()
          .get(0)
          .option(OPTION_INTERFACE_ID)
          .map(option -> Lease.numberOf(option.data().toArray()))
          .orElse(Lease.NO_PORT);
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("the answer has malformed relay data", e);
    }
  }

  private boolean judgeRoute(Promise promise, @Nullable Route route, boolean isWarned, int now) {
    if (!promise.isCustomer
        || !promise.isUsedAt(now)
        || (route != null
            && route.client() == promise.client
            && promise.acceptsPort(route.port()))) {
      return true;
    }
    counter.count(
        classify(promise, route, isWarned, now),
        promise.prefix,
        () ->
            "Client %s uses %s/56 on port %s until %s, but routers get %s"
                .formatted(
                    promise.client,
                    Lease.address(promise.prefix),
                    promise.port,
                    Story.time(promise.usedUntil),
                    route == null
                        ? "no route"
                        : "client " + route.client() + " on port " + route.port()));
    return false;
  }

  private Score classify(Promise promise, @Nullable Route route, boolean isWarned, int now) {
    boolean isOwn = route != null && route.client() == promise.client;
    if (route != null
        && !isOwn
        && promises
            .find(promise.prefix, route.client(), now)
            .filter(other -> other.isCustomer)
            .isPresent()) {
      return Score.DOUBLE;
    }
    if (!promise.isLastReplyReadable && (isOwn || !promise.isReadableAt(now))) {
      return isWarned ? Score.UNFED_WARNED : Score.UNFED_SILENT;
    }
    if (!promise.server.holds(promise.lease)) {
      return isWarned ? Score.DROPPED_WARNED : Score.DROPPED_SILENT;
    }
    return isWarned ? Score.LOST_WARNED : Score.LOST_SILENT;
  }
}
