package bindery.deploy.testbed.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.judge.KeaLeaseComparison;
import bindery.deploy.judge.KeaLeaseSnapshot;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.client.DhcpLoadGenerator;
import bindery.deploy.testbed.cluster.KeaTestbedNode;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.model.LineLimit;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs Kea servers, three Bindery nodes and their feeders in this process's own network and mount
 * namespaces. Either one server shares the nodes' loopback, or several run on their own {@link
 * KeaHostNamespaces}. The nodes use the ports of {@code bindery dev}. All processes exit when this
 * one does.
 */
public final class KeaTestbed implements AutoCloseable {
  /** The number of nodes, which are numbered from 1. */
  public static final int NODE_COUNT = 3;

  /** The address on which a single Kea server listens. */
  public static final String KEA_ADDRESS = "2001:db8:ff::1";

  private static final String LOOPBACK = "127.0.0.1";

  // Convergence takes about 30 s on an idle machine.
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration DIFFERENCE_LOG_INTERVAL = Duration.ofSeconds(20);

  private final Path directory;
  private final PackagedProgram program;
  private final String apiHost;
  private final List<KeaTestbedNode> nodes = new ArrayList<>();
  private final List<RestartableProcess> feeders = new ArrayList<>();
  private final List<KeaProcess> keaServers;
  private final List<KeaProcess> authoritative;
  private final List<DhcpLoadGenerator> loads = new CopyOnWriteArrayList<>();
  private final Map<KeaProcess, JsonNode> lastResponses = new ConcurrentHashMap<>();
  private volatile boolean hasOutdatedServer;
  private volatile Instant killedAt = Instant.EPOCH;
  private volatile long skewSeconds;
  private volatile long skewedFrom; // epoch seconds; 0 if no clock was skewed
  private volatile long skewedTo = Long.MAX_VALUE / 2;

  private KeaTestbed(
      Path directory,
      PackagedProgram program,
      List<KeaProcess> keaServers,
      int authoritative,
      String apiHost) {
    this.apiHost = apiHost;
    this.directory = directory;
    this.program = program;
    this.keaServers = List.copyOf(keaServers);
    this.authoritative = this.keaServers.subList(0, authoritative);
  }

  /**
   * Sets up the directories and network, starts Kea and the nodes, and waits until all are serving.
   *
   * @param directory a new directory
   * @param config Kea's configuration
   * @param relayCount the number of relays, each with its own source address
   */
  private static KeaTestbed start(Path directory, String config, int relayCount)
      throws IOException, InterruptedException {
    for (String mountPoint : List.of("/etc/kea", "/var/lib/kea", "/run/kea")) {
      bindMount(directory.resolve("kea" + mountPoint.replace('/', '-')), Path.of(mountPoint));
    }
    return start(
        directory,
        List.of(KeaProcess.local(config, directory.resolve("kea.log"))),
        1,
        LOOPBACK,
        relayCount);
  }

  private static KeaTestbed start(
      Path directory,
      List<KeaProcess> keaServers,
      int authoritativeCount,
      String apiHost,
      int relayCount)
      throws IOException, InterruptedException {
    Files.createDirectories(directory);
    SystemCommands.run("ip link set lo up");
    SystemCommands.run("ip -6 address add " + KEA_ADDRESS + "/128 dev lo");
    for (int relay = 0; relay < relayCount; relay++) {
      SystemCommands.run(
          "ip -6 address add " + DhcpLoadGenerator.relayAddress(relay) + "/128 dev lo");
    }
    KeaTestbed testbed =
        new KeaTestbed(
            directory, PackagedProgram.unpack(directory), keaServers, authoritativeCount, apiHost);
    testbed.startAll();
    return testbed;
  }

  /** A test scenario that runs on a testbed. */
  public interface Scenario {
    void run(KeaTestbed testbed) throws Exception;
  }

  /**
   * Starts a testbed with one server, runs the scenario, and stops everything. On failure, prints
   * the end of every log to standard error.
   */
  public static void run(Path directory, String config, int relayCount, Scenario scenario)
      throws Exception {
    run(start(directory, config, relayCount), scenario);
  }

  /** Runs a scenario with one server that was prepared for this process's own network. */
  public static void run(Path directory, KeaProcess kea, Scenario scenario) throws Exception {
    run(start(directory, List.of(kea), 1, LOOPBACK, 1), scenario);
  }

  /**
   * Runs a scenario with several servers, whose hosts must already exist.
   *
   * @param authoritativeCount how many servers, counted from the first, are authoritative; the
   *     others only hold copies
   */
  public static void run(
      Path directory,
      List<KeaProcess> keaServers,
      int authoritativeCount,
      int relayCount,
      Scenario scenario)
      throws Exception {
    run(
        start(
            directory, keaServers, authoritativeCount, KeaHostNamespaces.NODES_ADDRESS, relayCount),
        scenario);
  }

  private static void run(KeaTestbed started, Scenario scenario) throws Exception {
    try (KeaTestbed testbed = started) {
      try {
        scenario.run(testbed);
        if (KeaRunParameters.CHECKS_BACKUP) {
          testbed.checkBackup();
        }
      } catch (AssertionError | RuntimeException e) {
        System.err.println(testbed.logTails());
        throw e;
      }
    }
  }

  private void checkBackup() throws IOException {
    feeders.forEach(RestartableProcess::close);
    BackupCheck.run(program, directory, KeaTestbedNode.apiAddress(apiHost, 1));
  }

  // Hosts without systemd lack these directories. They are created and stay empty on the host.
  private static void bindMount(Path privateDirectory, Path mountPoint) throws IOException {
    Files.createDirectories(privateDirectory, KeaProcess.PRIVATE_PERMISSIONS);
    Files.createDirectories(mountPoint);
    SystemCommands.run("mount --bind " + privateDirectory + " " + mountPoint);
  }

  private void startAll() throws IOException {
    for (int number = 1; number <= NODE_COUNT; number++) {
      KeaTestbedNode node = KeaTestbedNode.create(program, directory, number, apiHost);
      nodes.add(node);
      node.process().start();
    }
    keaServers.forEach(KeaProcess::start);
    nodes.forEach(KeaTestbedNode::awaitReady);
  }

  /** Returns the first server. */
  public KeaProcess kea() {
    return keaServers.get(0);
  }

  public List<KeaProcess> keaServers() {
    return keaServers;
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
  public void kill(KeaProcess server) {
    server.process().kill();
    killedAt = Instant.now();
  }

  /** Records that a server will restart with outdated leases. */
  public void recordOutdatedServer() {
    hasOutdatedServer = true;
  }

  public PackagedProgram program() {
    return program;
  }

  public Path directory() {
    return directory;
  }

  public List<KeaTestbedNode> nodes() {
    return List.copyOf(nodes);
  }

  public List<KeaTestbedNode> runningNodes() {
    return nodes.stream().filter(node -> node.process().isAlive()).toList();
  }

  /** Returns the feeders in the order in which they were started. */
  public List<RestartableProcess> feeders() {
    return List.copyOf(feeders);
  }

  /** Starts {@code bindery ARGUMENTS} as a long-running feeder. */
  public RestartableProcess startFeeder(String name, List<String> arguments) {
    return startFeeder(
        name,
        program.commandLine(arguments.toArray(String[]::new)),
        Map.of("XDG_STATE_HOME", stateDirectory().toString()));
  }

  /** Returns the directory in which commands keep their persistent state. */
  public Path stateDirectory() {
    return directory.resolve("state");
  }

  /** Starts an arbitrary command as a feeder. */
  public RestartableProcess startFeeder(
      String name, List<String> command, Map<String, String> environment) {
    RestartableProcess feeder =
        new RestartableProcess(name, command, environment, directory.resolve(name + ".log"));
    feeders.add(feeder);
    feeder.start();
    return feeder;
  }

  /** Returns the {@code --server} options for the API of each node on loopback. */
  public static List<String> serverOptions() {
    return serverOptions(LOOPBACK);
  }

  /** Returns the {@code --server} options for nodes whose API listens on this address. */
  public static List<String> serverOptions(String apiHost) {
    List<String> options = new ArrayList<>();
    for (int node = 1; node <= NODE_COUNT; node++) {
      options.addAll(List.of("--server", KeaTestbedNode.apiAddress(apiHost, node)));
    }
    return options;
  }

  /** Runs {@code bindery ARGUMENTS} against all nodes, and fails unless it exits with 0. */
  public PackagedProgram.CommandResult run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(serverOptions());
    PackagedProgram.CommandResult result = program.run(all.toArray(String[]::new));
    if (result.exitCode() != 0) {
      throw new IllegalStateException(
          String.join(" ", all) + ": " + result.exitCode() + ", " + result.err() + logTails());
    }
    return result;
  }

  /**
   * Waits until every node matches Kea, and fails with the differences on timeout. While waiting,
   * prints the differences to standard error periodically.
   *
   * @return the number of leases
   */
  public int awaitNodesMatchKea() throws IOException {
    LineLimit logLimit = new LineLimit(1, DIFFERENCE_LOG_INTERVAL, System::nanoTime);
    try {
      await()
          .atMost(CONVERGENCE_TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(
              () -> {
                try {
                  nodes.forEach(this::compare);
                } catch (AssertionError e) {
                  if (logLimit.admits()) {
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
          "%s Each server has: %s Released or declined without a reply: %s%s"
              .formatted(differences, versions, ends, logTails()),
          e);
    }
    return keaLeases().leases().size();
  }

  // A node that does not answer yet counts as a difference.
  private void compare(KeaTestbedNode node) {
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
    for (KeaTestbedNode node : nodes) {
      KeaLeaseComparison.compare(keaLeases(), node, program).assertNoDifferences();
    }
  }

  /** Returns the end of the log of every process. */
  private String logTails() {
    StringBuilder text = new StringBuilder();
    feeders.forEach(feeder -> text.append(feeder.logTail()));
    nodes.forEach(node -> text.append(node.process().logTail()));
    keaServers.forEach(kea -> text.append(kea.process().logTail()));
    return text.append('\n').toString();
  }

  @Override
  public void close() {
    feeders.forEach(RestartableProcess::close);
    keaServers.forEach(KeaProcess::close);
    nodes.forEach(node -> node.process().close());
  }
}
