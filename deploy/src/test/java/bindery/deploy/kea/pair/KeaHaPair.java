package bindery.deploy.kea.pair;

import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.KeaLeaseJudge;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.DhcpLoadGenerator;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SimulatedTime;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Runs a Kea HA pair for a test, with each server and its Bindery connector on a separate host.
 * Hub-and-spoke mode adds a third server.
 */
final class KeaHaPair {
  private static final Duration STATE_TIMEOUT = Duration.ofMinutes(2);
  private static final int RELAYS = 4;

  /** The clock skew to inject. Kea terminates HA at a skew of 60 s or more. */
  static final int SKEW_SECONDS = 90;

  private static final String SOURCE = "pair";

  private final Testbed testbed;
  private final KeaHaMode mode;
  private final KeaLeaseJudge judge;
  private final List<SimulatedTime.HostClock> clocks = new ArrayList<>();
  private final KeaLeaseBackend backend;
  private final List<RestartableProcess> connectors = new ArrayList<>();

  /** Starts the servers, their connectors and three nodes, and waits until all are in sync. */
  KeaHaPair(Testbed testbed, KeaVersion version, KeaHaMode mode, KeaLeaseBackend backend)
      throws IOException {
    this.testbed = testbed;
    this.mode = mode;
    this.backend = backend;
    KeaHostNamespaces.create(mode.serverCount());
    KeaHostNamespaces.exposeApi(testbed.addStandardCluster());
    backend.start(testbed, version);
    KeaHaPairConfig config = new KeaHaPairConfig(version, mode, backend);
    SimulatedTime time = new SimulatedTime();
    for (int host = 1; host <= mode.serverCount(); host++) {
      KeaServer kea = testbed.addKea(config.forHost(host));
      clocks.add(kea.useClock(time));
      // Under load, Kea must not read the clock's file at every call.
      kea.process().setEnvironment(Map.of("FAKETIME_NO_CACHE", "0"));
    }
    judge = new KeaLeaseJudge(testbed, testbed.keaServers().subList(0, mode.authoritativeCount()));
    testbed.start();
    awaitNormalStates();
    for (int host = 1; host <= mode.authoritativeCount(); host++) {
      connectors.add(startConnector(host));
    }
    connectors.forEach(connector -> connector.awaitLog("event=kea_gap_closed"));
  }

  KeaLeaseJudge judge() {
    return judge;
  }

  /** Sets the second server's clock ahead by this many seconds; 0 resets it. */
  void setClockSkew(int seconds) throws IOException {
    judge.recordClockSkew(seconds);
    clocks.get(1).setError(Duration.ofSeconds(seconds));
  }

  private RestartableProcess startConnector(int host) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "kea-ha",
                "--kea",
                HaRelationship.url(host),
                "--kea-config",
                kea(host).configFile().toString(),
                "--source",
                SOURCE,
                "--feeder",
                "kea" + host));
    mode.otherServers(host)
        .forEach(other -> arguments.addAll(List.of("--kea", HaRelationship.url(other))));
    if (!backend.sendsLeaseUpdates()) {
      arguments.addAll(List.of("--reconcile-every", "10s"));
    }
    RestartableProcess connector = testbed.addFeeder("connector" + host, arguments);
    kea(host).moveToHost(connector);
    connector.start();
    return connector;
  }

  /** Returns true if docs/kea.md has the steps for this setup. */
  boolean isRecommendedSetup() {
    return backend.sendsLeaseUpdates()
        && List.of(KeaHaMode.HOT_STANDBY, KeaHaMode.LOAD_BALANCING, KeaHaMode.INDEPENDENT)
            .contains(mode);
  }

  Testbed testbed() {
    return testbed;
  }

  /** Returns the server on a host, numbered from 1. */
  KeaServer kea(int host) {
    return testbed.keaServers().get(host - 1);
  }

  List<RestartableProcess> connectors() {
    return List.copyOf(connectors);
  }

  /** Waits until every connector has noticed that no server is serving. */
  void awaitOutageDetected() {
    for (RestartableProcess connector : connectors) {
      await()
          .atMost(STATE_TIMEOUT)
          .failFast(connector::requireAlive)
          .until(
              () -> {
                String log = connector.log();
                return log.lastIndexOf("event=kea_silent") > log.lastIndexOf("event=kea_answers");
              });
    }
  }

  /**
   * Waits until {@code bindery source list} reports a gap if, and only if, a connector has one
   * open. That is how an operator learns that answers may be incomplete.
   */
  void awaitGapsReported() {
    await()
        .atMost(STATE_TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> {
              boolean isOpen = isGapOpen();
              String list = listSources();
              boolean isReported = list.contains("\"gap\"");
              if (isReported != isOpen && isOpen == isGapOpen()) {
                throw new AssertionError(
                    "a gap is " + (isOpen ? "open" : "not open") + ", source list: " + list);
              }
            });
  }

  private String listSources() {
    return testbed.cluster().runInProcess("source", "list", "-o", "json").out();
  }

  private boolean isGapOpen() {
    Path source = testbed.stateDirectory().resolve("bindery").resolve("kea-ha").resolve(SOURCE);
    return IntStream.rangeClosed(1, mode.authoritativeCount())
        .anyMatch(host -> Files.exists(source.resolve("kea" + host).resolve("gap")));
  }

  /** Starts client traffic to the servers, which runs until it is stopped. */
  DhcpLoadGenerator startLoad(int clients, int maxPerSecond, long seed) throws IOException {
    DhcpLoadGenerator load =
        DhcpLoadGenerator.start(
            mode::serversForRelay,
            RELAYS,
            clients,
            maxPerSecond,
            seed,
            DhcpLoadGenerator.noChecks());
    judge.registerLoad(load);
    return load;
  }

  /** Waits until all servers are in their normal HA states. */
  void awaitNormalStates() {
    awaitStates(mode.normalStates());
  }

  /** Waits until the first two servers report these HA states. */
  void awaitStates(String first, String second) {
    awaitStates(List.of(first, second));
  }

  private void awaitStates(List<String> expected) {
    await()
        .atMost(STATE_TIMEOUT)
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptions() // just killed or started
        .untilAsserted(
            () -> {
              for (int host = 1; host <= expected.size(); host++) {
                String actual = state(host);
                // A hub lists its relationship with the first server first.
                if (!actual.equals(expected.get(host - 1))
                    && !actual.startsWith(expected.get(host - 1) + "+")) {
                  throw new AssertionError(
                      "kea%d is %s (expected %s)".formatted(host, actual, expected.get(host - 1)));
                }
              }
            });
  }

  private String state(int host) throws IOException {
    if (!kea(host).process().isAlive()) {
      return KeaHaStates.DEAD;
    }
    List<String> states = new ArrayList<>();
    for (JsonNode relationship :
        kea(host).command("status-get").path("arguments").path("high-availability")) {
      states.add(relationship.path("ha-servers").path("local").path("state").asText());
    }
    return String.join("+", states);
  }
}
