package bindery.deploy.kea;

import bindery.deploy.PackagedProgram;
import bindery.deploy.SocketRequestor;
import bindery.deploy.fault.SystemCommands;
import java.io.IOException;
import java.nio.file.Path;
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
  BadDayCluster(
      PackagedProgram program, Path directory, boolean allowsStaleReads, SimulatedTime time)
      throws IOException {
    this.program = program;
    this.directory = directory;
    clock = time.newClock(directory.resolve("node-clock"));
    SystemCommands.run("ip address add " + KeaTestbed.KEA_ADDRESS + "/128 dev lo nodad");
    for (int number = 1; number <= KeaTestbed.NODE_COUNT; number++) {
      KeaTestbedNode node =
          KeaTestbedNode.create(
              program, directory, number, KeaHostNamespaces.NODES_ADDRESS, clock.environment());
      if (allowsStaleReads) {
        node.editConfig(
            text ->
                text.replace(
                    "leasequery:", "leasequery:\n  reads: bounded\n  max-staleness: unlimited"));
      }
      nodes.add(node);
    }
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
            () -> query(runningNodes().get(0), query).baseTime().orElse(target),
            time -> time >= target);
  }

  static SocketRequestor.Answer query(KeaTestbedNode node, byte[] query) throws IOException {
    return SocketRequestor.send(
        node.leasequerySocketAddress(), query, QUERY_TIMEOUT_MILLIS, QUERY_TIMEOUT_MILLIS);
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
