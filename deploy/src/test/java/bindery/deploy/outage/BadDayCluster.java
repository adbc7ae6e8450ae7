package bindery.deploy.outage;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.network.Haproxy;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.Router;
import bindery.deploy.testbed.router.SocketRequestor;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the nodes of a {@link BadDay}. They share one wall clock, because they would outvote a
 * single wrong one.
 */
final class BadDayCluster {
  private static final int QUERY_TIMEOUT_MILLIS = 10_000;
  private static final long CLOCK_LAG_SECONDS_MAX = 5;

  private final PackagedProgram program;
  private final Path directory;
  private final SimulatedTime.HostClock clock;
  private final List<Node> nodes;
  private final Cluster cluster;
  // A node that exits by itself stays in this list, so that it fails the day.
  private final List<Node> started = new ArrayList<>();

  /** Prepares the nodes without starting them. */
  BadDayCluster(Testbed testbed, BadDay day, SimulatedTime time) throws IOException {
    program = testbed.program();
    directory = testbed.directory();
    clock = time.newClock(directory.resolve("node-clock"));
    cluster = day.hasSingleNode() ? addSingleNode(testbed) : testbed.addStandardCluster();
    cluster.setEnvironment(clock.environment());
    nodes = cluster.nodes();
    KeaHostNamespaces.exposeApi(cluster);
    if (day.has(BadDay.Feature.STALE_READS)) {
      cluster.set("leasequery.reads", "bounded").set("leasequery.max-staleness", "unlimited");
    }
    if (day.has(BadDay.Feature.HAPROXY)) {
      Haproxy.allowAt(cluster);
    }
  }

  private static Cluster addSingleNode(Testbed testbed) {
    return testbed
        .addCluster(1)
        .useSmallStores()
        .set("insecure", true)
        .set("leasequery.max-connections", 100)
        .set("leasequery.max-connections-per-requestor", 100);
  }

  List<Node> nodes() {
    return List.copyOf(nodes);
  }

  SimulatedTime.HostClock clock() {
    return clock;
  }

  List<Node> runningNodes() {
    started.forEach(node -> node.process().requireAlive());
    return List.copyOf(started);
  }

  boolean hasQuorum() {
    return started.size() > nodes.size() / 2;
  }

  /** Starts the nodes that are down, and waits until all are ready. */
  void startAll() {
    nodes.forEach(this::start);
    nodes.forEach(Node::awaitReady);
  }

  /** Starts a node that is down, without waiting for it. */
  void start(Node node) {
    if (!started.contains(node)) {
      node.start();
      started.add(node);
    }
  }

  void killAll() {
    runningNodes().forEach(this::kill);
  }

  void killLeader() {
    kill(cluster.leader());
  }

  private void kill(Node node) {
    node.process().kill();
    started.remove(node);
  }

  /**
   * Commits log entries until cluster time has reached the nodes' clock. An answer without
   * base-time ends the wait, because refusals are for {@link BadDayChecks} to report.
   */
  void awaitClusterTime() {
    long target = clock.now() - CLOCK_LAG_SECONDS_MAX;
    byte[] query =
        SocketRequestor.byLinkWithBaseTime(SimulatedRelayHop.parseAddress(Router.linkAddress(1)));
    BadDayRun.waitFor("cluster time " + target)
        .until(
            () ->
                query(runningNodes().get(0).leasequerySocketAddress(), query)
                    .baseTime()
                    .orElse(target),
            time -> time >= target);
  }

  /** Waits until the nodes have noticed that no feeder runs, which takes real time. */
  void awaitSourcesDisconnected() {
    for (Node node : runningNodes()) {
      BadDayRun.waitFor("disconnected sources")
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> !node.hasMetric("bindery_source_disconnected", 0));
    }
  }

  static SocketRequestor.Answer query(InetSocketAddress server, byte[] query) throws IOException {
    return SocketRequestor.send(server, query, QUERY_TIMEOUT_MILLIS, QUERY_TIMEOUT_MILLIS);
  }

  /** Checks that a backup of the present state can be verified and restored. */
  void checkBackup() throws IOException, InterruptedException {
    BackupCheck.run(program, directory, runningNodes().get(0).apiAddress());
  }

  /** Returns the feeders of the only source. */
  List<String> feederNames() throws IOException {
    String server = runningNodes().get(0).apiAddress();
    String json =
        program
            .inProcess()
            .runSuccessfully("source", "list", "-o", "json", "--server", server)
            .out();
    return new ObjectMapper().readTree(json).required("feeders").findValuesAsText("name");
  }

  /** Removes the other feeders of the only source, which must have stopped. */
  void removeFeedersExcept(List<String> kept) throws IOException {
    String server = runningNodes().get(0).apiAddress();
    for (String feeder : feederNames()) {
      if (!kept.contains(feeder)) {
        run("source", "remove-feeder", BadDayKeaHost.SOURCE, feeder, "--server", server);
      }
    }
  }

  void saveSnapshot() {
    run(
        "snapshot",
        "save",
        directory + "/snapshot",
        "--server",
        runningNodes().get(0).apiAddress());
  }

  /**
   * Replaces the stopped nodes with m1, m2 and m3 at the same addresses, as docs/recover.md
   * describes.
   */
  void restoreSnapshot() {
    run(
        "snapshot",
        "restore",
        directory + "/snapshot",
        "--data",
        directory + "/n1/data-restored",
        "--node",
        "m1");
    Node first = nodes.get(0);
    for (int number = 1; number <= nodes.size(); number++) {
      Node node = cluster.node(number);
      node.set("node", "m" + number)
          .set("data", node.dataDirectory() + "-restored")
          .setMembers(nodes.subList(0, number));
      start(node);
    }
    first.awaitReady();
    for (Node node : nodes.subList(1, nodes.size())) {
      run("member", "add", node.name(), node.raftAddress(), "--server", first.apiAddress());
      node.awaitReady();
      run("member", "promote", node.name(), "--server", first.apiAddress());
    }
    nodes.forEach(node -> node.setMembers(nodes));
  }

  private void run(String... arguments) {
    List<String> command = new ArrayList<>(List.of("env"));
    clock.environment().forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(program.commandLine(arguments));
    SystemCommands.run(command);
  }
}
