package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackageInstaller;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.feeder.BackgroundFeeder;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.router.BackgroundRequestors;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.store.BindingStore;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Runs three nodes that a test restarts one at a time, each with any version of the program, under
 * feed and query load.
 */
final class MixedVersionCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final String LINK = "2001:db8:a::1";
  private static final int INITIAL_CLIENTS = 400;
  private static final int MIN_QUERIES = 10;
  private static final Pattern FINALIZED = Pattern.compile("already at level (\\d+)");

  private final PackagedProgram program;
  private final Cluster nodes;

  /** Clients 1 to this number have been fed. */
  private int clientCount = INITIAL_CLIENTS;

  private MixedVersionCluster(PackagedProgram program, Cluster nodes) {
    this.program = program;
    this.nodes = nodes;
  }

  /** Installs the release whose tar file {@code deploy/upgrade} has built. */
  static PackagedProgram unpackRelease(Path directory) throws Exception {
    PackagedProgram released =
        PackagedProgram.unpack(
            directory, "bindery-released", Path.of(System.getProperty("released.package")));
    PackageInstaller.archiveClasses(released.home());
    return released;
  }

  /**
   * Starts all nodes with one version and feeds the initial clients.
   *
   * @param program also runs all later commands, such as feed and hash
   */
  static MixedVersionCluster start(PackagedProgram program, Path directory) throws Exception {
    // Purge the Raft log often, so that a node that loses its store needs a checkpoint.
    Cluster nodes =
        Cluster.onLoopback(program, directory.resolve("cluster"), 3, Ports.freeBase())
            .set("raft.snapshot-interval", "5s")
            .set("raft.kept-entries", 200)
            .start();
    nodes.awaitServing(1, 2, 3);
    program
        .inProcess()
        .runSuccessfully(
            "link", "put", "a", "2001:db8:a::/64", "--server", nodes.node(1).apiAddress());
    nodes.feed(1, JsonPutLines.of(1, INITIAL_CLIENTS));
    return new MixedVersionCluster(program, nodes);
  }

  Cluster nodes() {
    return nodes;
  }

  int clientCount() {
    return clientCount;
  }

  /** An action that runs under load. */
  interface Action {
    void run() throws Exception;
  }

  /** Runs the action while a feeder continuously adds new clients. */
  void whileFeeding(Action action) throws Exception {
    try (BackgroundFeeder feeder = BackgroundFeeder.start(nodes, clientCount + 1)) {
      action.run();
      clientCount = feeder.finish();
    }
  }

  /** Queries these nodes before, during and after the action, and fails if any query fails. */
  void whileQuerying(IntStream queriedNodes, Action action) throws Exception {
    BackgroundRequestors requestors =
        BackgroundRequestors.start(nodes, LINK, queriedNodes.boxed().toList());
    try (requestors) {
      awaitQueries(requestors);
      action.run();
      awaitQueries(requestors);
    }
    assertThat(requestors.failures()).as(requestors.toString()).isEmpty();
  }

  private static void awaitQueries(BackgroundRequestors requestors) {
    int before = requestors.queryCount();
    await().atMost(TIMEOUT).until(() -> requestors.queryCount() >= before + MIN_QUERIES);
  }

  /** Restarts a node with the given program while the other two are queried. */
  void restart(int node, PackagedProgram next) throws Exception {
    whileQuerying(
        IntStream.of(1, 2, 3).filter(other -> other != node),
        () -> {
          assertThat(nodes.node(node).stop()).isZero();
          nodes.node(node).setProgram(next).start();
          nodes.node(node).awaitReady();
        });
  }

  /**
   * Asserts that every node returns every client that was fed, and that all nodes hold the same
   * data.
   */
  void assertNothingLost() throws Exception {
    Set<String> clients = new TreeSet<>();
    IntStream.rangeClosed(1, clientCount)
        .forEach(client -> clients.add(JsonPutLines.DUID_FORMAT.formatted(client)));
    for (int node = 1; node <= 3; node++) {
      byte[] link = InetAddress.getByName(LINK).getAddress();
      Set<String> returned = new TreeSet<>();
      SocketRequestor.send(nodes.node(node).leasequeryPort(), SocketRequestor.byLink(link, false))
          .clientData()
          .forEach(data -> returned.add(data.client()));
      assertThat(returned).as("n%d", node).isEqualTo(clients);
    }
    nodes.assertHashesMatch();
  }

  /** Raises the cluster level by one and returns the command's standard error. */
  String finalizeUpgrade() {
    return program
        .runSuccessfully("upgrade", "finalize", "--server", nodes.node(2).apiAddress())
        .err();
  }

  /** Raises the cluster level to the highest that the nodes support, and returns that level. */
  int finalizeAllLevels() {
    String output = "";
    // Each command raises one level, and has its own timeout.
    for (int i = 0; i < BindingStore.LEVEL_SUPPORTED; i++) {
      output = finalizeUpgrade();
      Matcher finalized = FINALIZED.matcher(output);
      if (finalized.find()) {
        return Integer.parseInt(finalized.group(1));
      }
    }
    throw new AssertionError("the cluster did not reach its highest level: " + output);
  }

  @Override
  public void close() {
    nodes.close();
  }
}
