package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.ha.options.CommitWait;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.HaSecurity;
import bindery.kea.ha.options.TrackingLimits;
import bindery.kea.ha.server.KeaServer;
import bindery.log.v1.Group;
import bindery.model.Ipv6Address;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.LeaseUpdate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;

/**
 * Sets up a simulated Kea pair, a real store and two feeders that have reconciled, for scripted
 * scenarios. At every commit, it checks that no feeder undoes a grant that is still the servers'
 * newest.
 */
abstract class SimulatedPairTestBase {
  final SimulatedCluster cluster;
  final VirtualScheduler time;
  final TrackingLimits limits;
  final SimulatedKea first;
  final SimulatedKea second;
  final List<SimulatedKea> servers;
  final Map<Integer, Path> stateDirectories = new HashMap<>();
  boolean isPartitioned;

  /** Whether a node's failure replaces the results of Kea's updates by {@code SEEN_BEFORE}. */
  boolean losesResults;

  private final Path directory;
  private final Random random = new Random(1);
  private final Map<Integer, SimulatedFeeder> feeders = new TreeMap<>();
  private final Map<Integer, Stored> stored = new TreeMap<>();
  private final Map<Integer, Long> disputedMillis = new HashMap<>();
  private final List<String> trace = new ArrayList<>();

  private record Stored(SimulatedLease lease, long sinceMillis) {}

  SimulatedPairTestBase(Path directory, TrackingLimits limits) {
    this.directory = directory;
    this.limits = limits;
    cluster = new SimulatedCluster(directory.resolve("store"));
    time = cluster.time;
    first = new SimulatedKea("kea0", time, random);
    second = new SimulatedKea("kea1", time, random);
    servers = new ArrayList<>(List.of(first, second));
    startFeeder(0, false);
    startFeeder(1, false);
    pass(370); // past the extra reconciliations that can follow a start
  }

  SimulatedPairTestBase(Path directory) {
    this(directory, TrackingLimits.DEFAULT);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Returns a held lease whose client has the same number. */
  SimulatedLease lease(int number, long ageSeconds) {
    return new SimulatedLease(
        number, number, time.instant().getEpochSecond() - ageSeconds, 1, SimulatedLease.State.HELD);
  }

  void bothHold(SimulatedLease... leases) {
    first.put(leases);
    second.put(leases);
  }

  /** Sends an update to the first feeder, without changing a server. */
  void report(SimulatedLease... leases) {
    feeder(0).receive(false, leases);
  }

  void reportDeleted(SimulatedLease... leases) {
    feeder(0).receive(true, leases);
  }

  /** Grants leases without any fault, and waits for the commit. */
  void grant(SimulatedLease... leases) {
    bothHold(leases);
    report(leases);
    pass(5);
  }

  /** Waits for pending corrections, and compares the cluster's leases. */
  void assertLeases(SimulatedLease... expected) {
    pass(40);
    assertThat(leases()).as(trace()).containsExactly(expected);
  }

  private void log(String event) {
    trace.add(time.millis() + " " + event);
  }

  String trace() {
    return String.join("\n", trace);
  }

  SimulatedFeeder feeder(int host) {
    return Objects.requireNonNull(feeders.get(host));
  }

  /** Starts the feeder on a server's host, after killing the one that runs there. */
  void startFeeder(int host, boolean losesState) {
    Optional.ofNullable(feeders.get(host)).ifPresent(SimulatedFeeder::kill);
    log("feeder " + host + " starts");
    if (losesState) {
      stateDirectories.remove(host);
    }
    Path state =
        stateDirectories.computeIfAbsent(host, unused -> directory.resolve("state" + trace.size()));
    List<KeaServer> connections =
        servers.stream()
            .map(kea -> kea.connect(() -> !isPartitioned || kea.equals(servers.get(host))))
            .toList();
    HaOptions options =
        new HaOptions(
            SimulatedCluster.SOURCE,
            "feeder" + host,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            HaSecurity.INSECURE,
            connections.stream().map(KeaServer::uri).toList(),
            CommitWait.NEVER,
            Duration.ofSeconds(2),
            Duration.ofHours(1),
            1 + random.nextInt(8),
            state,
            Optional.empty(),
            Optional.empty(),
            Set.of());
    try {
      feeders.put(host, new SimulatedFeeder(this, options, connections));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void pass(int seconds) {
    time.sleep(Duration.ofSeconds(seconds));
  }

  /** Runs a complete reconciliation of one feeder, and waits for its sweep and its corrections. */
  void reconcile(int host) {
    SimulatedFeeder feeder = feeder(host);
    int before = feeder.completeReconciliations();
    feeder.engine().loop().requestReconciliation();
    for (int waited = 0; feeder.completeReconciliations() == before; waited++) {
      assertThat(waited).as("seconds until a complete reconciliation").isLessThan(600);
      pass(1);
    }
    pass(45);
  }

  /** Restarts one server of a pair. Its partner serves alone, until it has fetched its leases. */
  void restartServer(int host) {
    log("kea" + host + " restarts");
    SimulatedKea restarted = servers.get(host);
    SimulatedKea partner = servers.get(1 - host);
    recordDisputes();
    restarted.isRunning = false;
    partner.isAlone = true;
    pass(25);
    recordDisputes();
    restarted.start();
    restarted.syncFrom(partner);
    partner.isAlone = false;
  }

  /** Returns the leases that the cluster holds, by ascending number. */
  List<SimulatedLease> leases() {
    return stored.values().stream().map(Stored::lease).toList();
  }

  long commitDelayMillis() {
    return random.nextInt(random.nextInt(30) == 0 ? 3_000 : 30);
  }

  List<ItemResult> commit(Group.Builder group, List<Item> items, boolean isFromKea) {
    List<ItemResult> results = cluster.apply(group, items);
    for (Item item : items) {
      for (LeaseUpdate lease : item.getExchange().getLeasesList()) {
        int number = SimulatedLease.numberOf(Ipv6Address.of(lease.getAddress().toByteArray()));
        String kind = isFromKea ? "update" : item.getExchange().getCopy() ? "copy" : "correction";
        observe(number, kind + " of " + group.getFeeder(), isFromKea);
      }
      if (item.hasEndSync()) {
        time.schedule(commitDelayMillis(), this::sweep);
      }
    }
    if (losesResults && isFromKea) {
      return LongStream.range(0, items.size())
          .mapToObj(
              index ->
                  ItemResult.newBuilder()
                      .setSequence(group.getFirstSequence() + index)
                      .setOutcome(ItemResult.Outcome.SEEN_BEFORE)
                      .build())
          .toList();
    }
    return results;
  }

  private void sweep() {
    cluster.runJobs();
    List.copyOf(stored.keySet()).forEach(number -> observe(number, "sweep", false));
  }

  // Kea's own updates are exempt: if it reorders two of one second, only a lookup can tell.
  private void observe(int number, String cause, boolean isFromKea) {
    SimulatedLease after = cluster.lease(number);
    Stored before = stored.get(number);
    if (Objects.equals(after, before == null ? null : before.lease())) {
      return;
    }
    log(cause + " sets " + number + " to " + after);
    if (before != null && !isFromKea && (after == null || after.cltt() <= before.lease().cltt())) {
      recordDisputes();
      assertThat(isCertain(before)).as("%s has undone %s", cause, before.lease()).isFalse();
    }
    if (after == null) {
      stored.remove(number);
    } else {
      stored.put(number, new Stored(after, time.millis()));
    }
  }

  private boolean isCertain(Stored grant) {
    return disputedMillis.getOrDefault(grant.lease().number(), 0L) < grant.sinceMillis()
        && servers.stream().anyMatch(kea -> kea.hasHeldSince(grant.lease(), grant.sinceMillis()));
  }

  /** Notes the stored leases that a server contradicts now. Call it before a server changes. */
  private void recordDisputes() {
    for (SimulatedLease lease : leases()) {
      if (servers.stream().anyMatch(kea -> contradicts(kea, lease))) {
        disputedMillis.put(lease.number(), time.millis());
      }
    }
  }

  /** Returns whether a server has another version that is not older, or has replaced the lease. */
  private static boolean contradicts(SimulatedKea kea, SimulatedLease lease) {
    SimulatedLease own = kea.leases.get(lease.number());
    return own != null
        ? !own.equals(lease) && own.cltt() >= lease.cltt()
        : hasSuccessor(lease, kea.leases.values());
  }

  private static boolean hasSuccessor(SimulatedLease lease, Collection<SimulatedLease> others) {
    return others.stream()
        .anyMatch(
            other ->
                other.isHeld() && other.client() == lease.client() && other.cltt() > lease.cltt());
  }
}
