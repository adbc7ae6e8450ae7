package bindery.deploy.testbed;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs a scenario with clusters, Kea servers, feeders and other processes in private network, mount
 * and PID namespaces. It stops them all at the end, and prints the end of each log if the scenario
 * fails. Needs root.
 *
 * <p>If Kea's {@code lease_query} hook crashes, the scenario starts once more, in a subdirectory.
 * So it needs no code for that crash.
 *
 * <p>Methods named {@code add} only prepare a part, so that the scenario can configure it first.
 * Only the scenario's thread may add parts. The property {@code testbed.launcher} selects the
 * {@code bin/bindery} of another installation.
 */
public final class Testbed {
  /** The number of nodes of {@link #addStandardCluster}. */
  public static final int NODE_COUNT = 3;

  private static final long DEFAULT_TIMEOUT_MINUTES = 8;
  private static final int PORTS_PER_CLUSTER = 100;
  // deploy/kea sets it. The check takes too long for every build.
  private static final boolean CHECKS_BACKUP = "true".equals(System.getenv("KEA_CHECK_BACKUP"));

  private final PackagedProgram program;
  private final Path directory;
  private final List<Cluster> clusters = new ArrayList<>();
  private final List<KeaServer> keaServers = new ArrayList<>();
  private final List<RestartableProcess> processes = new ArrayList<>();

  /**
   * The steps of a test. They run in another JVM, so a lambda may capture only serializable values,
   * such as strings, numbers and enums.
   */
  public interface Scenario extends Serializable {
    void run(Testbed testbed) throws Exception;
  }

  private Testbed(PackagedProgram program, Path directory) {
    this.program = program;
    this.directory = directory;
  }

  /** Runs a scenario that keeps all its files in this empty directory. */
  public static void run(Path directory, Scenario scenario) throws Exception {
    run(directory, DEFAULT_TIMEOUT_MINUTES, scenario);
  }

  public static void run(Path directory, long timeoutMinutes, Scenario scenario) throws Exception {
    ScenarioLauncher.launch(directory, timeoutMinutes, scenario);
  }

  /** Runs a scenario in this process, which must already have its own network and mounts. */
  public static void runHere(PackagedProgram program, Path directory, Scenario scenario)
      throws Exception {
    Testbed testbed = new Testbed(program, directory);
    try {
      scenario.run(testbed);
      if (CHECKS_BACKUP) {
        testbed.checkBackups();
      }
    } catch (AssertionError | Exception e) {
      System.err.println(testbed.logTails());
      throw e;
    } finally {
      // Kea is first, because the end of a requestor could crash it, which would hide a failure.
      testbed.keaServers.forEach(KeaServer::close);
      testbed.processes.forEach(RestartableProcess::close);
      testbed.clusters.forEach(Cluster::close);
    }
  }

  public PackagedProgram program() {
    return program;
  }

  public Path directory() {
    return directory;
  }

  /** Returns the directory in which feeders and other processes keep their persistent state. */
  public Path stateDirectory() {
    return directory.resolve("state");
  }

  /** Prepares nodes on loopback. The first cluster has the ports of {@code bindery dev}. */
  public Cluster addCluster(int size) {
    int index = clusters.size();
    Cluster cluster =
        Cluster.onLoopback(
            program, clusterDirectory(index), size, Ports.DEV_BASE + PORTS_PER_CLUSTER * index);
    clusters.add(cluster);
    return cluster;
  }

  /**
   * Prepares three nodes for many requestors. The last one listens where relays send queries: at
   * Kea's address, on TCP port 547.
   */
  @CanIgnoreReturnValue
  public Cluster addStandardCluster() {
    addLocalAddress();
    Cluster cluster =
        addCluster(NODE_COUNT)
            .useSmallStores()
            .set("insecure", true)
            .set("leasequery.max-connections", 100)
            .set("leasequery.max-connections-per-requestor", 100)
            .set("leasequery.requestors", List.of("127.0.0.1", "2001:db8::/32"));
    cluster.node(NODE_COUNT).set("leasequery.listen", "[" + KeaConfig.LOCAL_ADDRESS + "]:547");
    return cluster;
  }

  /**
   * Prepares a Kea server. Unless it is the local one, its host must exist; see {@link
   * KeaHostNamespaces}.
   */
  @CanIgnoreReturnValue
  public KeaServer addKea(KeaConfig config) throws IOException {
    if (config.host() == 0) {
      addLocalAddress();
    }
    KeaServer kea = new KeaServer(config, directory.resolve("kea" + config.host()));
    kea.onHookCrash(() -> ScenarioLauncher.abortAfterKeaCrash(directory, kea.process().logTail()));
    keaServers.add(kea);
    return kea;
  }

  /**
   * Adds a Kea server, and the standard cluster if there is no cluster yet. Then calls {@link
   * #start()}.
   */
  @CanIgnoreReturnValue
  public KeaServer start(KeaConfig config) throws IOException {
    if (clusters.isEmpty()) {
      addStandardCluster();
    }
    KeaServer kea = addKea(config);
    start();
    return kea;
  }

  /**
   * Starts the first cluster and the Kea servers at the same time, and waits until all are serving.
   */
  public void start() {
    nodes().forEach(Node::start);
    keaServers.forEach(KeaServer::start);
    cluster().awaitReady();
  }

  /** Returns the first cluster. */
  public Cluster cluster() {
    return clusters.get(0);
  }

  /** Returns the nodes of the first cluster. */
  public List<Node> nodes() {
    return cluster().nodes();
  }

  /** Returns the first Kea server. */
  public KeaServer kea() {
    return keaServers.get(0);
  }

  public List<KeaServer> keaServers() {
    return List.copyOf(keaServers);
  }

  /** Prepares {@code bindery feed ARGUMENTS} for all nodes of the first cluster. */
  public RestartableProcess addFeeder(String name, List<String> arguments) {
    RestartableProcess feeder = cluster().addFeeder(name, arguments);
    feeder.setEnvironment(environment());
    return feeder;
  }

  /**
   * Starts a {@code kea-csv} or {@code kea-ha} feeder for the first Kea server, without waiting.
   */
  @CanIgnoreReturnValue
  public RestartableProcess startFeeder(String kind, String... options) {
    RestartableProcess feeder = addFeeder(kind, kea().feederArguments(kind, options));
    feeder.start();
    return feeder;
  }

  /** Starts any command. It finds {@code bindery} on the PATH, and logs to {@code NAME.log}. */
  public RestartableProcess startProcess(String name, List<String> command) {
    var process =
        new RestartableProcess(name, command, environment(), directory.resolve(name + ".log"));
    processes.add(process);
    process.start();
    return process;
  }

  /** Returns the results of {@link #startProcess}. */
  public List<RestartableProcess> processes() {
    return List.copyOf(processes);
  }

  /**
   * Runs {@code bindery ARGUMENTS} against all nodes of the first cluster, and fails unless it
   * exits with 0. The command runs {@linkplain PackagedProgram#inProcess in this JVM}.
   */
  @CanIgnoreReturnValue
  public PackagedProgram.CommandResult bindery(String... arguments) {
    return program
        .inProcess()
        .runSuccessfully(
            Stream.concat(Stream.of(arguments), cluster().serverOptions().stream())
                .toArray(String[]::new));
  }

  /** Runs any command that must succeed, and returns its standard output and error. */
  public String output(List<String> command) {
    List<String> all = new ArrayList<>(List.of("env"));
    environment().forEach((name, value) -> all.add(name + "=" + value));
    all.addAll(command);
    return SystemCommands.output(all);
  }

  private Map<String, String> environment() {
    return Map.of(
        "XDG_STATE_HOME",
        stateDirectory().toString(),
        "PATH",
        program.binDirectory() + ":" + System.getenv("PATH"));
  }

  private static void addLocalAddress() {
    SystemCommands.run("ip address replace " + KeaConfig.LOCAL_ADDRESS + "/128 dev lo nodad");
  }

  private Path clusterDirectory(int index) {
    return index == 0 ? directory : directory.resolve("cluster" + (index + 1));
  }

  private void checkBackups() throws IOException {
    processes.forEach(RestartableProcess::close);
    for (int index = 0; index < clusters.size(); index++) {
      Cluster cluster = clusters.get(index);
      cluster.feeders().forEach(RestartableProcess::close);
      BackupCheck.run(program, clusterDirectory(index), cluster.node(1).apiAddress());
    }
  }

  private String logTails() {
    StringBuilder text = new StringBuilder();
    clusters.forEach(cluster -> text.append(cluster.logTails()));
    keaServers.forEach(kea -> text.append(kea.process().logTail()));
    processes.forEach(process -> text.append(process.logTail()));
    return text.toString();
  }
}
