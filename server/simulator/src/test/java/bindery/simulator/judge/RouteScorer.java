package bindery.simulator.judge;

import static bindery.simulator.judge.DayScorer.SAMPLE_SECONDS;

import bindery.model.Ipv6Address;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.kea.Lease;
import bindery.simulator.world.Fault;
import bindery.simulator.world.Judge;
import bindery.simulator.world.Ledger;
import bindery.simulator.world.Sighting;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.MalformedMessageException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** Scores the routes that a router would get if it rebooted now. */
final class RouteScorer {
  private static final int OPTION_INTERFACE_ID = 18;

  private final SimulatedNode node;
  private final Promises promises;
  private final ScoreCounter counter;

  RouteScorer(SimulatedNode node, Promises promises, ScoreCounter counter) {
    this.node = node;
    this.promises = promises;
    this.counter = counter;
  }

  /**
   * Queries a link, and returns whether each of its customers gets the right route.
   *
   * @param isWarned whether a warning tells the operator that routes may be missing
   */
  boolean score(int link, boolean isWarned, int now) {
    Judge judge =
        node.queryByLink(addressOf(link))
            .map(answer -> new Judge(readRoutes(answer, now)))
            .orElse(null);
    if (judge == null) {
      counter.count(Score.REFUSED, link, () -> "The node refuses the query for link " + link);
      return false;
    }

    List<Promise> allowed =
        promises.ledger().byAddress().stream()
            .flatMap(List::stream)
            .filter(it -> it.isValidIn(now - SAMPLE_SECONDS, now + SAMPLE_SECONDS))
            .toList();
    for (Fault fault : judge.findSurplus(allowed)) {
      int prefix =
          Lease.prefixOf(
              Ipv6Address.of(HexFormat.of().parseHex(Ledger.addressOf(fault.subject()))));
      String client = judge.find(fault.subject()).map(Sighting::client).orElseThrow();
      counter.count(
          Score.SURPLUS,
          prefix,
          () ->
              "Routers get %s/56 for client %s, whose lease has ended"
                  .formatted(Lease.address(prefix), client));
    }
    boolean isComplete = true;
    for (Promise promise : allowed) {
      if (Lease.linkOf(promise.prefix()) == link
          && promise.isPromised()
          && promise.isUsedAt(now)
          && judge.judgeRoute(promise).filter(it -> it.kind() != Fault.Kind.OUTDATED).isPresent()) {
        isComplete = false;
        count(promise, judge.find(promise.lease()), isWarned, now);
      }
    }
    return isComplete;
  }

  /** Returns the judge of the answers for the links from 1 to {@code links}. */
  Judge query(int links, int now) {
    return new Judge(readRoutes(queryLinks(links), now));
  }

  /** Like {@link #query}, but with the stored versions. An answer makes up for a wrong clock. */
  Judge queryWithStoredVersions(int links) {
    return new Judge(readRoutes(queryLinks(links), lease -> node.storedExpiry(lease.key()), 0));
  }

  private List<ClientData> queryLinks(int links) {
    List<ClientData> clients = new ArrayList<>();
    for (int link = 1; link <= links; link++) {
      node.queryByLink(addressOf(link)).ifPresent(clients::addAll);
    }
    return clients;
  }

  private static Ipv6Address addressOf(int link) {
    return Ipv6Address.parse(Lease.linkAddress(link));
  }

  // The node's clock is some seconds past the tick.
  private static List<Sighting> readRoutes(List<ClientData> answer, int now) {
    return readRoutes(answer, lease -> now + lease.validLifetime(), SAMPLE_SECONDS / 2);
  }

  private static List<Sighting> readRoutes(
      List<ClientData> answer, ToLongFunction<LeaseOption> expiryOf, int toleranceSeconds) {
    List<Sighting> routes = new ArrayList<>();
    for (ClientData data : answer) {
      String client = "" + Lease.numberOf(data.client().octets().toArray());
      for (LeaseOption lease : data.leases()) {
        String key = Promise.keyOf(Lease.prefixOf(lease.key().prefix().address()));
        long expiry = expiryOf.applyAsLong(lease);
        routes.add(new Sighting(key, client, "" + portOf(data), expiry, expiry + toleranceSeconds));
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

  private void count(Promise promise, Optional<Sighting> route, boolean isWarned, int now) {
    counter.count(
        classify(promise, route.map(Sighting::client).orElse(""), isWarned, now),
        promise.prefix(),
        () ->
            "Client %s uses %s/56 on port %s until %s, but routers get %s"
                .formatted(
                    promise.client(),
                    Lease.address(promise.prefix()),
                    promise.port,
                    Story.time(promise.expiry()),
                    route
                        .map(it -> "client " + it.client() + " on port " + it.line())
                        .orElse("no route")));
  }

  private Score classify(Promise promise, String routedClient, boolean isWarned, int now) {
    boolean isOwn = routedClient.equals(promise.client());
    if (!isOwn
        && promises.of(promise.prefix()).stream()
            .filter(other -> other.isPromised() && other.client().equals(routedClient))
            .anyMatch(other -> other.isValidIn(now - SAMPLE_SECONDS, now + SAMPLE_SECONDS))) {
      return Score.DOUBLE;
    }
    if (!promise.isReadable && (isOwn || !promises.isReadableAt(promise, now))) {
      return isWarned ? Score.UNFED_WARNED : Score.UNFED_SILENT;
    }
    if (!promise.server.holds(promise.row)) {
      return isWarned ? Score.DROPPED_WARNED : Score.DROPPED_SILENT;
    }
    return isWarned ? Score.LOST_WARNED : Score.LOST_SILENT;
  }
}
