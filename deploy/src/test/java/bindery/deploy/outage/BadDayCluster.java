package bindery.deploy.outage;

import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.cluster.KeaTestbedNode;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaTestbed;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.deploy.testbed.router.BootedRouter;
import bindery.deploy.testbed.router.SocketRequestor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Runs the three nodes of a {@link BadDay}. They share one wall clock, because they would outvote a
 * single wrong one.
 */
final class BadDayCluster {
  private static final int QUERY_TIMEOUT_MILLIS = 10_000;
  private static final long CLOCK_LAG_SECONDS_MAX = 5;

  private final PackagedProgram program;
  private final Path directory;
  private final SimulatedTime.HostClock clock;
  private final List<KeaTestbedNode> nodes = new ArrayList<>();
  // A node that exits by itself stays in this list, so that it fails the day.
  private final List<KeaTestbedNode> started = new ArrayList<>();

  /** Prepares the nodes without starting them. */
  BadDayCluster(PackagedProgram program, Path directory, BadDay day, SimulatedTime time)
      throws IOException {
    this.program = program;
    this.directory = directory;
    clock = time.newClock(directory.resolve("node-clock"));
    SystemCommands.run("ip address add " + KeaTestbed.KEA_ADDRESS + "/128 dev lo nodad");
    for (int number = 1; number <= KeaTestbed.NODE_COUNT; number++) {
      KeaTestbedNode node =
          KeaTestbedNode.create(
              program, directory, number, KeaHostNamespaces.NODES_ADDRESS, clock.environment());
      if (day.has(BadDay.Feature.STALE_READS)) {
        node.editConfig(
            text ->
                text.replace(
                    "leasequery:", "leasequery:\n  reads: bounded\n  max-staleness: unlimited"));
      }
      if (day.has(BadDay.Feature.HAPROXY)) {
        node.editConfig(BadDayCluster::allowProxy);
      }
      nodes.add(node);
    }
  }

  // HAProxy connects to every node over IPv4. Its routers are local, so they have its address.
  private static String allowProxy(String config) {
    return config
        .replace("[" + KeaTestbed.KEA_ADDRESS + "]:", "[::]:")
        .replace("requestors: [", "requestors: [ \"" + BadDayProxy.SOURCE + "\",")
        .replace("leasequery:", "leasequery:\n  proxies: [ \"" + BadDayProxy.SOURCE + "\" ]");
  }

  List<KeaTestbedNode> nodes() {
    return List.copyOf(nodes);
  }

  SimulatedTime.HostClock clock() {
    return clock;
  }

  List<KeaTestbedNode> runningNodes() {
    started.forEach(node -> node.process().requireAlive());
    return List.copyOf(started);
  }

  boolean hasQuorum() {
    return started.size() > nodes.size() / 2;
  }

  /** Starts the nodes that are down, and waits until all are ready. */
  void startAll() {
    nodes.forEach(this::start);
    nodes.forEach(KeaTestbedNode::awaitReady);
  }

  /** Starts a node that is down, without waiting for it. */
  void start(KeaTestbedNode node) {
    if (!started.contains(node)) {
      node.process().start();
      started.add(node);
    }
  }

  void killAll() {
    runningNodes().forEach(this::kill);
  }

  void killLeader() {
    BadDayRun.waitFor("a leader")
        .until(
            () -> {
              for (KeaTestbedNode node : runningNodes()) {
                if (node.isLeader()) {
                  kill(node);
                  return true;
                }
              }
              return false;
            });
  }

  private void kill(KeaTestbedNode node) {
    node.process().kill();
    started.remove(node);
  }

  /**
   * Commits log entries until cluster time has reached the nodes' clock. An answer without
   * base-time ends the wait, because refusals are for {@link RouteJudge} to report.
   */
  void awaitClusterTime() {
    long target = clock.now() - CLOCK_LAG_SECONDS_MAX;
    byte[] query =
        SocketRequestor.byLinkWithBaseTime(
            SimulatedRelayHop.parseAddress(BootedRouter.linkAddress(1)));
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
    for (KeaTestbedNode node : runningNodes()) {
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
    BackupCheck.run(program, directory, apiAddress(runningNodes().get(0)));
  }

  void saveSnapshot() {
    run("snapshot", "save", directory + "/snapshot", "--server", apiAddress(runningNodes().get(0)));
  }

  /**
   * Replaces the stopped nodes with m1, m2 and m3 at the same addresses, as docs/operate.md
   * describes.
   */
  void restoreSnapshot() throws IOException {
    run(
        "snapshot",
        "restore",
        directory + "/snapshot",
        "--data",
        directory + "/n1/data-restored",
        "--node",
        "m1");
    KeaTestbedNode first = nodes.get(0);
    StringJoiner members = new StringJoiner(", ", "members: { ", " }");
    for (KeaTestbedNode node : nodes) {
      members.add("%s: \"%s\"".formatted(restoredName(node), node.raftAddress()));
      node.editConfig(
          text ->
              text.replaceFirst("node: .*", "node: " + restoredName(node))
                  .replaceFirst("data: .*", "$0-restored")
                  .replaceFirst("members: .*", members + "\njoin: " + !node.equals(first)));
      start(node);
    }
    first.awaitReady();
    for (KeaTestbedNode node : nodes.subList(1, nodes.size())) {
      run("member", "add", restoredName(node), node.raftAddress(), "--server", apiAddress(first));
      node.awaitReady();
      run("member", "promote", restoredName(node), "--server", apiAddress(first));
    }
  }

  private String restoredName(KeaTestbedNode node) {
    return "m" + (nodes.indexOf(node) + 1);
  }

  private String apiAddress(KeaTestbedNode node) {
    return KeaTestbedNode.apiAddress(KeaHostNamespaces.NODES_ADDRESS, nodes.indexOf(node) + 1);
  }

  private void run(String... arguments) {
    List<String> command = new ArrayList<>(List.of("env"));
    clock.environment().forEach((name, value) -> command.add(name + "=" + value));
    command.addAll(program.commandLine(arguments));
    SystemCommands.run(command);
  }
}
