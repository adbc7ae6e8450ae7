package bindery.routes;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.ModelRelay.PortState;
import bindery.routes.ModelRelay.Settings;
import bindery.routes.kernel.Route;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.MessageBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Plays random days on a {@link ModelRelay}, and judges its routes by the clients' leases.
 *
 * <ol>
 *   <li>No live lease on a working port loses its route.
 *   <li>After a poll of a node with current data, each such lease has its route, and no ended lease
 *       has one, unless the remove limit holds it as the manual says.
 *   <li>After a poll of Kea, no route remains for a prefix that another router's client has taken.
 *   <li>No route moves to a port without clients.
 *   <li>The gauge of installed routes counts no route that the kernel lacks, and every route that
 *       works.
 *   <li>{@code /readyz} succeeds while a route works. It fails if a node reports leases, and the
 *       kernel has no route.
 * </ol>
 */
final class RouteModelTest {
  private static final int DAYS = GeneratedCases.count(200);
  private static final int STEPS = 80;
  private static final int OTHER_ROUTER = ModelRelay.PORTS;

  // A tenth of all routes is then less than the number that may always be removed.
  private static final List<Ipv6Prefix> PREFIXES =
      IntStream.range(0, 120).mapToObj(i -> Ipv6Prefix.parse("3fff:" + i + "::/56")).toList();
  private static final int REMOVE_LIMIT = 20;

  @Test
  void routes_onRandomDays_followTheLeases() {
    int judged = 0;
    int excused = 0;
    Map<String, List<Integer>> seedsByFault = new TreeMap<>();
    for (int seed = 0; seed < DAYS; seed++) {
      Day day = new Day(new Random(seed));
      int daySeed = seed;
      day.play()
          .ifPresent(
              fault -> seedsByFault.computeIfAbsent(fault, key -> new ArrayList<>()).add(daySeed));
      judged += day.judgedPolls;
      excused += day.excusedPolls;
    }
    assertThat(seedsByFault.entrySet())
        .map(
            each ->
                "%s: %d days, first with seed %d"
                    .formatted(each.getKey(), each.getValue().size(), each.getValue().get(0)))
        .isEmpty();
    assertThat(excused).as("polls that the remove limit excuses").isLessThan(judged / 4);
  }

  private enum Server {
    NODE,
    /** The feeder has stopped, and the node still answers. */
    OUTDATED_NODE,
    KEA
  }

  /**
   * One grant.
   *
   * @param client the number of the device, which determines its next hop
   * @param duid equals {@code client} until the device gets a new DUID
   * @param hasRelayDataInKea false if the client has regained its prefix, and not renewed it since
   */
  private record Lease(
      Ipv6Prefix prefix,
      int client,
      int duid,
      int link,
      int granted,
      boolean hasRelayDataInKea,
      boolean isBehindAccessNode) {
    Route route() {
      String hop = client % 2 == 0 || isBehindAccessNode ? "fe80::" : "2001:db8:" + link + "::1:";
      return new Route(
          prefix, Ipv6Address.parse(hop + (client + 1)), "eth" + link, Route.MAIN_TABLE);
    }

    ClientData data(int now, boolean hasRelayData) {
      LeaseOption lease = RouteSamples.lease(prefix.toString(), 86_400 + granted - now);
      String peer = route().nextHop().toString();
      MessageBuilder hop =
          isBehindAccessNode
              ? RouteSamples.hop("::", peer).option(18, RouteSamples.name("olt " + link))
              : RouteSamples.hop("2001:db8:" + link + "::1", peer);
      ClientData data = RouteSamples.relayed(duid, "::", hop, lease);
      return new ClientData(
          data.client(),
          now - granted,
          data.leases(),
          data.relayData().filter(relay -> hasRelayData),
          List.of());
    }
  }

  private static final class Day {
    private final Random random;
    private final ModelRelay relay;

    // Whether the only relay is a layer 2 access node, which sends no link-address.
    private final boolean hasAccessNode;
    private final Map<Ipv6Prefix, Lease> leases = new TreeMap<>();
    private final Map<Ipv6Prefix, Lease> lastLeases = new TreeMap<>();

    // The second subnet of a shared network, which Kea's answer for the link omits.
    private final Set<Ipv6Prefix> hiddenByKea = new HashSet<>();

    // The live leases that have had their route since their port last began to work.
    private final Set<Lease> routed = new HashSet<>();

    // What Kea has reported in this run of the service, and what it has dropped in small numbers.
    private final Set<Ipv6Prefix> reportedByKea = new HashSet<>();
    private final Set<Ipv6Prefix> droppedByKea = new HashSet<>();

    // The prefixes that may be held, including those whose route has gone with its port.
    private final Set<Ipv6Prefix> mayBeHeld = new HashSet<>();

    private List<Lease> outdated = List.of();
    private Server server = Server.NODE;
    private boolean hasNodeAnswered;
    private int clients;
    private int judgedPolls;
    private int excusedPolls;
    private Optional<String> fault = Optional.empty();

    Day(Random random) {
      this.random = random;
      List<Settings> choices = List.of(Settings.values());
      Settings settings = choices.get(random.nextInt(choices.size()));
      relay = new ModelRelay(settings);
      hasAccessNode = settings != Settings.INTERFACE && random.nextInt(3) == 0;
      if (random.nextInt(3) == 0) {
        hiddenByKea.addAll(PREFIXES.subList(0, 25));
      }
    }

    /** Returns the first fault. */
    Optional<String> play() {
      PREFIXES.forEach(this::grant);
      poll();
      for (int step = 0; step < STEPS && fault.isEmpty(); step++) {
        switch (random.nextInt(22)) {
          case 0, 1, 2 -> somePrefixes().forEach(this::grant);
          case 3, 4, 5, 6 -> somePrefixes().forEach(leases::remove);
          case 7 -> somePrefixes().forEach(this::move);
          case 8 -> changePort();
          case 9 -> restart();
          case 10, 11 -> switchServer();
          case 12 -> somePrefixes().forEach(this::changeDuid);
          case 13 -> addPortForAMoment();
          default -> poll();
        }
        if (random.nextBoolean()) {
          relay.refreshInterfaces();
        }
        tick(1);
      }
      return fault;
    }

    private List<Ipv6Prefix> somePrefixes() {
      return random
          .ints(1 + random.nextInt(20), 0, PREFIXES.size())
          .mapToObj(PREFIXES::get)
          .toList();
    }

    private void grant(Ipv6Prefix prefix) {
      Lease last = lastLeases.get(prefix);
      if (leases.containsKey(prefix)) {
        return;
      }
      // With a new DUID and no relay data, nothing would show that it is the same device.
      if (last != null && last.duid() == last.client() && random.nextInt(3) == 0) {
        put(prefix, last.client(), last.duid(), last.link(), false);
      } else {
        int link = random.nextInt(5) == 0 ? OTHER_ROUTER : random.nextInt(relay.clientPorts());
        int client = clients++;
        put(prefix, client, client, link, true);
      }
    }

    private void move(Ipv6Prefix prefix) {
      Lease old = leases.get(prefix);
      if (old != null) {
        int link = random.nextInt(3) == 0 ? OTHER_ROUTER : random.nextInt(relay.clientPorts());
        put(prefix, old.client(), old.duid(), link, true);
      }
    }

    private void changeDuid(Ipv6Prefix prefix) {
      Lease old = leases.get(prefix);
      if (old != null) {
        put(prefix, old.client(), clients++, old.link(), true);
      }
    }

    private void put(Ipv6Prefix prefix, int client, int duid, int link, boolean hasRelayDataInKea) {
      Lease lease =
          new Lease(prefix, client, duid, link, relay.now(), hasRelayDataInKea, hasAccessNode);
      leases.put(lease.prefix(), lease);
      lastLeases.put(lease.prefix(), lease);
    }

    private void addPortForAMoment() {
      if (!hasAccessNode || !relay.isWorking(0)) {
        return;
      }
      mayBeHeld.addAll(surplus());
      setPortAndWait(ModelRelay.PORTS, PortState.WORKING);
      if (random.nextBoolean()) {
        setPortAndWait(0, PortState.DOWN);
        setPortAndWait(0, PortState.WORKING);
      }
      setPortAndWait(
          ModelRelay.PORTS, random.nextBoolean() ? PortState.ABSENT : PortState.WITHOUT_ADDRESS);
    }

    private void setPortAndWait(int port, PortState state) {
      relay.setPort(port, state);
      relay.refreshInterfaces();
      tick(1);
    }

    private void changePort() {
      int port = random.nextInt(relay.clientPorts());
      PortState broken = random.nextBoolean() ? PortState.DOWN : PortState.WITHOUT_ADDRESS;
      if (!relay.isWorking(port)) {
        relay.refreshInterfaces(); // The service has noticed the fault before it ends.
        relay.tick(1);
      }
      mayBeHeld.addAll(surplus());
      relay.setPort(port, relay.isWorking(port) ? broken : PortState.WORKING);
      if (relay.isWorking(port)) {
        relay.refreshInterfaces();
      }
    }

    private void restart() {
      if (random.nextBoolean()) {
        relay.restart();
        hasNodeAnswered = false;
        reportedByKea.clear();
        droppedByKea.clear();
      }
    }

    private void switchServer() {
      outdated = List.copyOf(leases.values());
      server =
          switch (server) {
            case NODE -> random.nextBoolean() ? Server.OUTDATED_NODE : Server.KEA;
            case OUTDATED_NODE -> Server.KEA;
            case KEA -> Server.NODE;
          };
    }

    private void poll() {
      switch (server) {
        case NODE -> {
          relay.refreshInterfaces();
          judgeNodePoll(pollNode(leases.values()));
        }
        case OUTDATED_NODE -> {
          routed.retainAll(outdated);
          recordHeld(pollNode(outdated));
        }
        case KEA -> pollKea();
      }
      if (server != Server.KEA) {
        reportedByKea.clear();
        droppedByKea.clear();
      }
    }

    private Function<QuerySubject, List<ClientData>> answers(
        Collection<Lease> known, boolean isKea) {
      return subject ->
          known.stream()
              .filter(lease -> ModelRelay.link(lease.link()).equals(subject))
              .map(lease -> lease.data(relay.now(), !isKea || lease.hasRelayDataInKea()))
              .toList();
    }

    private int pollNode(Collection<Lease> known) {
      hasNodeAnswered = true;
      return relay.poll(answers(known, false), Optional.empty());
    }

    private void pollKea() {
      List<Lease> listed =
          leases.values().stream().filter(lease -> !hiddenByKea.contains(lease.prefix())).toList();
      routed.removeIf(this::mayLoseRouteWithKea);
      int held =
          relay.poll(
              answers(listed, true),
              Optional.of(
                  prefix ->
                      Optional.ofNullable(leases.get(prefix))
                          .map(lease -> lease.data(relay.now(), lease.hasRelayDataInKea()))));
      recordDrops(listed);
      tick(1);
      recordHeld(held);
      relay
          .routes()
          .forEach(
              (prefix, route) -> {
                Lease lease = leases.get(prefix);
                if (held == 0
                    && lease != null
                    && lease.link() == OTHER_ROUTER
                    && !isOfClient(route, lease)) {
                  fail("Kea answers, and a prefix of another router's client keeps its route");
                }
              });
    }

    /**
     * Returns whether neither Kea's answer nor the service's memory shows that a route is right.
     */
    private boolean mayLoseRouteWithKea(Lease lease) {
      boolean isForgotten = !hasNodeAnswered || mayBeHeld.contains(lease.prefix());
      // A global next hop may belong to another client by now, so it is not kept unconfirmed.
      boolean lacksNextHop = !lease.hasRelayDataInKea() && !lease.route().nextHop().isLinkLocal();
      return isForgotten && (hiddenByKea.contains(lease.prefix()) || lacksNextHop);
    }

    private void recordHeld(int held) {
      if (held == 0) {
        mayBeHeld.clear();
      } else {
        PREFIXES.stream().filter(relay::plans).forEach(mayBeHeld::add);
      }
    }

    private static boolean isOfClient(Route route, Lease lease) {
      return route.nextHop().toString().endsWith(":" + (lease.client() + 1));
    }

    private void recordDrops(List<Lease> listed) {
      Set<Ipv6Prefix> current = new HashSet<>();
      listed.stream()
          .filter(lease -> relay.queries(lease.link()))
          .forEach(lease -> current.add(lease.prefix()));
      reportedByKea.removeAll(current);
      droppedByKea.removeAll(current);
      if (reportedByKea.size() <= REMOVE_LIMIT) {
        droppedByKea.addAll(reportedByKea);
        reportedByKea.clear();
      }
      reportedByKea.addAll(current);
    }

    private void judgeNodePoll(int held) {
      Set<Ipv6Prefix> counted = surplus();
      PREFIXES.stream().filter(relay::plans).filter(this::isEnded).forEach(counted::add);
      counted.removeAll(droppedByKea);
      mayBeHeld.stream().filter(this::isEnded).forEach(counted::add);
      tick(1);
      judgedPolls++;
      Set<Ipv6Prefix> surplus = surplus();
      if (held > 0 && counted.size() > REMOVE_LIMIT) {
        excusedPolls++;
      } else if (!surplus.isEmpty()) {
        fail(
            held > 0
                ? "the remove limit holds leases that ended in small numbers while Kea answered"
                : "an ended lease keeps a route that the service does not know");
      }
      recordHeld(held);
      for (Lease lease : leases.values()) {
        if (relay.isWorking(lease.link()) && !routed.contains(lease)) {
          fail("a live lease on a working port has no route after a node's answer");
        }
        if (relay.queries(lease.link()) && relay.isReady() && relay.routes().isEmpty()) {
          fail("/readyz succeeds although no delegated prefix has a route");
        }
      }
    }

    private Set<Ipv6Prefix> surplus() {
      Set<Ipv6Prefix> prefixes = new HashSet<>(relay.routes().keySet());
      prefixes.removeIf(prefix -> !isEnded(prefix));
      return prefixes;
    }

    // For the service, a lease also ends when it moves to a link that is not queried.
    private boolean isEnded(Ipv6Prefix prefix) {
      Lease lease = leases.get(prefix);
      return lease == null || !relay.queries(lease.link());
    }

    private void tick(int seconds) {
      relay.tick(seconds);
      Map<Ipv6Prefix, Route> routes = relay.routes();
      routed.removeIf(
          lease -> !lease.equals(leases.get(lease.prefix())) || !relay.isWorking(lease.link()));
      for (Lease lease : leases.values()) {
        if (relay.isWorking(lease.link()) && lease.route().equals(routes.get(lease.prefix()))) {
          routed.add(lease);
        } else if (routed.contains(lease)) {
          fail("a live lease on a working port has lost its route");
        }
      }
      if (routes.values().stream().anyMatch(route -> route.device().equals(ModelRelay.SPARE))) {
        fail("a route has moved to a port without clients");
      }
      judgeMonitoring(routes.size());
    }

    private void judgeMonitoring(int inKernel) {
      int kept = relay.stats().routes();
      if (kept > inKernel) {
        fail("the gauge counts a route that the kernel lacks");
      } else if (kept < routed.size()) {
        fail("the gauge omits a route that works");
      }
      if (!routed.isEmpty() && !relay.isReady()) {
        fail("/readyz fails although a route works");
      }
    }

    private void fail(String text) {
      fault = fault.or(() -> Optional.of(text));
    }
  }
}
