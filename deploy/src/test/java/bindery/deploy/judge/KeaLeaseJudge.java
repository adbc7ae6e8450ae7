package bindery.deploy.judge;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Checks that every node returns the leases that Kea itself reports. For an HA pair, it allows for
 * the faults that the test has recorded.
 */
public final class KeaLeaseJudge {
  // Convergence takes about 30 s on an idle machine.
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration DIFFERENCE_LOG_INTERVAL = Duration.ofSeconds(20);

  private final Testbed testbed;
  private final List<KeaServer> authoritative;
  private final List<DhcpLoadGenerator> loads = new CopyOnWriteArrayList<>();
  private final Map<KeaServer, JsonNode> lastResponses = new ConcurrentHashMap<>();
  private volatile boolean hasOutdatedServer;
  private volatile Instant killedAt = Instant.EPOCH;
  private volatile long skewSeconds;
  private volatile long skewedFrom; // epoch seconds; 0 if no clock was skewed
  private volatile long skewedTo = Long.MAX_VALUE / 2;

  /** Judges by all servers of the testbed. */
  public KeaLeaseJudge(Testbed testbed) {
    this(testbed, testbed.keaServers());
  }

  /** Judges by these servers. The others only hold copies. */
  public KeaLeaseJudge(Testbed testbed, List<KeaServer> authoritative) {
    this.testbed = testbed;
    this.authoritative = authoritative;
  }

  /** Returns the merged leases of the authoritative servers. */
  public KeaLeaseSnapshot keaLeases() throws IOException {
    KeaLeaseSnapshot leases =
        KeaLeaseSnapshot.read(authoritative, lastResponses, hasOutdatedServer);
    for (DhcpLoadGenerator load : loads) {
      // The clients of a later load solicit again, whatever they released before.
      boolean isNewest = load == loads.get(loads.size() - 1);
      leases.ignoreRelayData(isNewest ? load.returnedClients() : load.releasedClients());
      leases.addGrants(load.lastGrantRemoteIds());
      leases.disputeEndsInProgress(load.unansweredEnds(), killedAt);
    }
    leases.setReplaced(
        new ReplacedLeases(loads.stream().flatMap(load -> load.leaseEvents().stream()).toList()));
    if (skewedFrom > 0) {
      leases.allowClockSkew(skewSeconds, skewedFrom, skewedTo);
    }
    return leases;
  }

  /** Registers a load on an HA pair, so that its releases and grants adjust the expected leases. */
  public void registerLoad(DhcpLoadGenerator load) {
    loads.add(load);
  }

  /** Records that a server's clock is now ahead by this many seconds; 0 means that it was reset. */
  public void recordClockSkew(long seconds) {
    long now = System.currentTimeMillis() / 1_000;
    if (seconds > 0) {
      skewSeconds = seconds;
      skewedFrom = now;
      skewedTo = Long.MAX_VALUE / 2;
    } else {
      skewedTo = now;
    }
  }

  /** Kills one server of a pair, so that its partner may miss its last updates. */
  public void kill(KeaServer server) {
    server.process().kill();
    killedAt = Instant.now();
  }

  /** Records that a server will restart with outdated leases. */
  public void recordOutdatedServer() {
    hasOutdatedServer = true;
  }

  /**
   * Waits until every node matches Kea, and fails with the differences on timeout. While waiting,
   * prints the differences to standard error periodically.
   *
   * @return the number of leases
   */
  public int awaitNodesMatchKea() throws IOException {
    AtomicReference<Instant> nextPrint = new AtomicReference<>(Instant.MIN);
    try {
      await()
          .atMost(CONVERGENCE_TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(
              () -> {
                try {
                  testbed.nodes().forEach(this::compare);
                } catch (AssertionError e) {
                  if (Instant.now().isAfter(nextPrint.get())) {
                    nextPrint.set(Instant.now().plus(DIFFERENCE_LOG_INTERVAL));
                    System.err.println(Instant.now() + " " + e.getMessage());
                  }
                  throw e;
                }
              });
    } catch (org.awaitility.core.ConditionTimeoutException e) {
      String differences = String.valueOf(e.getMessage());
      List<List<JsonNode>> versions =
          authoritative.stream()
              .filter(lastResponses::containsKey)
              .map(lastResponses::get)
              .map(response -> KeaLeaseSnapshot.namedIn(differences, response))
              .toList();
      List<String> ends =
          loads.stream()
              .flatMap(load -> load.unansweredEnds().entrySet().stream())
              .filter(end -> differences.contains(end.getKey()))
              .map(end -> end.getKey() + " at " + end.getValue())
              .toList();
      throw new AssertionError(
          "%s Each server has: %s Released or declined without a reply: %s"
              .formatted(differences, versions, ends),
          e);
    }
    return keaLeases().leases().size();
  }

  // A node that does not answer yet counts as a difference.
  private void compare(Node node) {
    try {
      KeaLeaseComparison.compare(keaLeases(), node).assertNoDifferences();
    } catch (IOException e) {
      throw new AssertionError(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Asserts, without waiting, that the output of {@code bindery query link} matches Kea on every
   * node.
   */
  public void assertQueryCommandMatchesKea() throws IOException {
    for (Node node : testbed.nodes()) {
      KeaLeaseComparison.compare(keaLeases(), node, testbed.program()).assertNoDifferences();
    }
  }
}
