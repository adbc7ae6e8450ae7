package bindery.deploy.testbed.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.process.RestartableProcess;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs a Kea HA pair for a test, with each server and its Bindery connector on a separate host.
 * Hub-and-spoke mode adds a third server.
 */
public final class KeaHaPair {
  private static final Duration STATE_TIMEOUT = Duration.ofMinutes(2);
  private static final int RELAYS = 4;

  /** The clock skew to inject. Kea terminates HA at a skew of 60 s or more. */
  public static final int SKEW_SECONDS = 90;

  private static final String CLOCK_FILE = "clock";
  private static final String SOURCE = "pair";

  private final KeaTestbed testbed;
  private final KeaHaMode mode;
  private final KeaLeaseBackend backend;
  private final List<RestartableProcess> connectors = new ArrayList<>();

  private KeaHaPair(KeaTestbed testbed, KeaHaMode mode, KeaLeaseBackend backend) {
    this.testbed = testbed;
    this.mode = mode;
    this.backend = backend;
  }

  /** A test scenario that runs against a pair. */
  public interface Scenario {
    void run(KeaHaPair pair) throws Exception;
  }

  /** Starts the pair and three nodes, runs the scenario, and stops everything. */
  public static void run(
      Path directory,
      KeaVersion version,
      KeaHaMode mode,
      KeaLeaseBackend backend,
      Scenario scenario)
      throws Exception {
    KeaHostNamespaces.create(mode.serverCount());
    if (backend == KeaLeaseBackend.FILE) {
      runWithBackend(directory, version, mode, backend, scenario);
      return;
    }
    List<String> names = Stream.of(1, 2).map(backend::databaseName).distinct().toList();
    Path log = directory.resolve("database.log");
    Path schema = version.schemaScript(backend.driver());
    AutoCloseable database =
        backend == KeaLeaseBackend.MARIADB
            ? MariaDbLeaseDatabase.start(log, schema)
            : PostgresLeaseDatabase.start(log, schema, names);
    try {
      runWithBackend(directory, version, mode, backend, scenario);
    } finally {
      database.close();
    }
  }

  private static void runWithBackend(
      Path directory,
      KeaVersion version,
      KeaHaMode mode,
      KeaLeaseBackend backend,
      Scenario scenario)
      throws Exception {
    KeaHaPairConfig config = new KeaHaPairConfig(version, mode, backend);
    List<KeaProcess> servers = new ArrayList<>();
    for (int host = 1; host <= mode.serverCount(); host++) {
      Path home = directory.resolve("kea" + host);
      servers.add(
          KeaProcess.onHost(host, version, config.forHost(host), home, fakeClockEnvironment(home)));
    }
    KeaTestbed.run(
        directory,
        servers,
        mode.authoritativeCount(),
        RELAYS,
        testbed -> {
          KeaHaPair pair = new KeaHaPair(testbed, mode, backend);
          pair.awaitNormalStates();
          for (int host = 1; host <= mode.authoritativeCount(); host++) {
            pair.connectors.add(pair.startConnector(host));
          }
          for (RestartableProcess connector : pair.connectors) {
            await()
                .atMost(STATE_TIMEOUT)
                .failFast(connector::requireAlive)
                .until(() -> connector.log().contains("event=kea_gap_closed"));
          }
          scenario.run(pair);
        });
  }

  // Gives the server its own clock, which a file can set forward, using Debian's libfaketime.
  private static Map<String, String> fakeClockEnvironment(Path home) throws IOException {
    Path etc = Files.createDirectories(home.resolve("etc"));
    try (Stream<Path> architectures = Files.list(Path.of("/usr/lib"))) {
      Path library =
          architectures
              .map(architecture -> architecture.resolve("faketime/libfaketimeMT.so.1"))
              .filter(Files::exists)
              .findFirst()
              .orElseThrow(() -> new IOException("no libfaketimeMT (apt-get install faketime)"));
      Files.copy(library, etc.resolve("libfaketime.so"));
    }
    Files.writeString(etc.resolve(CLOCK_FILE), "+0\n");
    return Map.of(
        "LD_PRELOAD", "/etc/kea/libfaketime.so",
        "FAKETIME_TIMESTAMP_FILE", "/etc/kea/" + CLOCK_FILE,
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1");
  }

  /** Sets the second server's clock ahead by this many seconds; 0 resets it. */
  public void setClockSkew(int seconds) throws IOException {
    testbed.recordClockSkew(seconds);
    Files.writeString(home(2).resolve("etc").resolve(CLOCK_FILE), "+" + seconds + "\n");
  }

  private RestartableProcess startConnector(int host) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "feed",
                "kea-ha",
                "--kea",
                url(host),
                "--kea-config",
                home(host).resolve("etc").resolve(KeaProcess.CONFIG.getFileName()).toString(),
                "--source",
                SOURCE,
                "--feeder",
                "kea" + host));
    mode.otherServers(host).forEach(other -> arguments.addAll(List.of("--kea", url(other))));
    if (!backend.sendsLeaseUpdates()) {
      arguments.addAll(List.of("--reconcile-every", "10s"));
    }
    arguments.addAll(KeaTestbed.serverOptions(KeaHostNamespaces.NODES_ADDRESS));
    return testbed.startFeeder(
        "connector" + host,
        KeaHostNamespaces.commandOn(
            host, testbed.program().commandLine(arguments.toArray(String[]::new))),
        Map.of("XDG_STATE_HOME", testbed.stateDirectory().toString()));
  }

  private static String url(int host) {
    return "http://" + KeaHostNamespaces.ipv4Address(host) + ":8005/";
  }

  /** Returns true if docs/kea.md has the steps for this setup. */
  public boolean isRecommendedSetup() {
    return backend.sendsLeaseUpdates()
        && List.of(KeaHaMode.HOT_STANDBY, KeaHaMode.LOAD_BALANCING, KeaHaMode.INDEPENDENT)
            .contains(mode);
  }

  public KeaTestbed testbed() {
    return testbed;
  }

  /** Returns the server on a host, numbered from 1. */
  public KeaProcess kea(int host) {
    return testbed.keaServers().get(host - 1);
  }

  /** Returns the directory of the server on a host. */
  public Path home(int host) {
    return testbed.directory().resolve("kea" + host);
  }

  public List<RestartableProcess> connectors() {
    return List.copyOf(connectors);
  }

  /** Waits until every connector has noticed that no server is serving. */
  public void awaitOutageDetected() {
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
  public void awaitGapsReported() {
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
    List<String> arguments = new ArrayList<>(List.of("source", "list", "-o", "json"));
    arguments.addAll(KeaTestbed.serverOptions(KeaHostNamespaces.NODES_ADDRESS));
    return testbed.program().run(arguments.toArray(String[]::new)).out();
  }

  private boolean isGapOpen() {
    Path source = testbed.stateDirectory().resolve("bindery").resolve("kea-ha").resolve(SOURCE);
    return IntStream.rangeClosed(1, mode.authoritativeCount())
        .anyMatch(host -> Files.exists(source.resolve("kea" + host).resolve("gap")));
  }

  /** Starts client traffic to the servers, which runs until it is stopped. */
  public DhcpLoadGenerator startLoad(int clients, int maxPerSecond, long seed) throws IOException {
    DhcpLoadGenerator load =
        DhcpLoadGenerator.start(
            mode::serversForRelay,
            RELAYS,
            clients,
            maxPerSecond,
            seed,
            DhcpLoadGenerator.noChecks());
    testbed.registerLoad(load);
    return load;
  }

  /** Waits until all servers are in their normal HA states. */
  public void awaitNormalStates() {
    awaitStates(mode.normalStates());
  }

  /** Waits until the first two servers report these HA states. */
  public void awaitStates(String first, String second) {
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
