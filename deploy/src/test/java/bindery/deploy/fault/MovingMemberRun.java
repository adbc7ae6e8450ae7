package bindery.deploy.fault;

import bindery.apiclient.AdminClient;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.network.PrivateHostsFile;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.model.HostPort;
import bindery.v1.ChangeMembersRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/**
 * Checks that nodes addressed by host name, as in containers, reconnect to a member that moves:
 * {@code MovingMemberRun DIR}. The first node starts before any name resolves. Then a member moves
 * to another host twice: after a graceful stop, and after a crash that leaves its old address
 * dropping packets. Exits with 1 on failure.
 */
final class MovingMemberRun {
  private static final int SPARE_HOST = 4;
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

  private final PackagedProgram program;
  private final FaultRunReport report;
  private final SimulatedNetwork network;
  private final PrivateHostsFile hostsFile;
  private final SingleBindingProbe binding = new SingleBindingProbe("moving");
  private final Cluster cluster;

  private MovingMemberRun(PackagedProgram program, Path directory, FaultRunReport report)
      throws IOException {
    this.program = program;
    this.report = report;
    network = SimulatedNetwork.of(SPARE_HOST);
    hostsFile = new PrivateHostsFile(directory);
    cluster =
        Cluster.onHosts(program, directory, 3, node -> "0.0.0.0")
            .useSmallStores()
            .set("cluster", "moving")
            .set(
                "members", new TreeMap<>(Map.of("n1", "n1:5471", "n2", "n2:5471", "n3", "n3:5471")))
            .set("leasequery.requestors", List.of(SimulatedNetwork.requestors()));
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    FaultRunReport report = new FaultRunReport();
    MovingMemberRun run = new MovingMemberRun(PackagedProgram.unpack(directory), directory, report);
    try {
      run.bootstrapBeforeNamesResolve();
      run.moveAfterStop();
      run.moveAfterCrash();
    } finally {
      run.cluster.close();
    }
    System.exit(report.isClean() ? 0 : 1);
  }

  private void bootstrapBeforeNamesResolve() throws Exception {
    Node first = cluster.node(1);
    PackagedProgram.CommandResult checked =
        program.run("node", "--check", "--config", first.writeConfig().toString());
    report.expect("exit code of --check", 0, checked.exitCode());
    report.expect(
        "warnings of --check",
        3L,
        checked.err().lines().filter(MovingMemberRun::isWarning).count());

    start(1, 1);
    await("n1 is live without its peers", () -> first.httpStatus("/livez") == 200);
    report.expect("/readyz status of n1 without its peers", 503, first.httpStatus("/readyz"));
    await("n1 logs event=member_unknown", () -> first.log().contains("event=member_unknown"));
    hostsFile.put("n1", 1);
    hostsFile.put("n2", 2);
    hostsFile.put("n3", 3);
    start(2, 2);
    start(3, 3);
    awaitReady(1, 2, 3);
    try (ServerList servers = server(1)) {
      new LinkClient(servers, CALL_TIMEOUT).put(GroupEncoding.link(1), OptionalLong.empty());
    }
    binding.feedNextVersion(1);
  }

  private void moveAfterStop() throws Exception {
    transferLeadership("n3", 1);
    cluster.node(3).stop();
    binding.feedNextVersion(1);
    hostsFile.put("n3", SPARE_HOST);
    start(3, SPARE_HOST);
    awaitReady(3);
    await("n3 catches up", () -> SingleBindingProbe.queryVersion(SPARE_HOST) == binding.version());
  }

  private void moveAfterCrash() throws Exception {
    transferLeadership("n1", 1);
    binding.feedNextVersion(1);
    network.isolate(SPARE_HOST, true, true);
    cluster.node(3).kill();
    binding.feedNextVersion(2);
    hostsFile.put("n3", 3);
    start(3, 3);
    awaitReady(3);
    await("n3 catches up", () -> SingleBindingProbe.queryVersion(3) == binding.version());

    // Without n2, the majority needs the node that moved.
    cluster.node(2).kill();
    binding.feedNextVersion(1);
    report.expect(
        "version at the node that moved", binding.version(), SingleBindingProbe.queryVersion(3));
  }

  private void transferLeadership(String name, int viaHost) throws Exception {
    try (ServerList servers = server(viaHost)) {
      new AdminClient(servers, CALL_TIMEOUT)
          .changeMembers(ChangeMembersRequest.newBuilder().setMoveLeader(name).build());
    }
    report.log(name + " is the leader");
  }

  private static ServerList server(int host) {
    return new ServerList(
        List.of(new HostPort(SimulatedNetwork.address(host), FaultCluster.API_PORT)));
  }

  private static boolean isWarning(String line) {
    return line.startsWith("Warning: members: ") && line.contains("cannot resolve host");
  }

  private void start(int node, int host) {
    cluster
        .node(node)
        .setHost(SimulatedNetwork.address(host))
        .setWrapper(SimulatedNetwork.host(host).command())
        .start();
  }

  private void awaitReady(int... nodes) throws Exception {
    for (int node : nodes) {
      await("n" + node + " is ready", () -> cluster.node(node).passes("/readyz"));
    }
  }

  private void await(String description, Callable<Boolean> condition) throws Exception {
    if (!report.await(description, TIMEOUT, condition)) {
      throw new IllegalStateException(
          "timed out after " + TIMEOUT.toSeconds() + " s: " + description);
    }
  }
}
