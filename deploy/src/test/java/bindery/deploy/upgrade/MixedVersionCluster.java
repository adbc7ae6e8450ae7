package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.MutualTlsCluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.feeder.BackgroundFeeder;
import bindery.deploy.testbed.feeder.JsonPutLines;
import bindery.deploy.testbed.router.BackgroundRequestors;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.store.BindingStore;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

  /** The options with which commands and feeders authenticate; empty without TLS. */
  private final List<String> tlsOptions;

  /** Clients 1 to this number have been fed. */
  private int clientCount = INITIAL_CLIENTS;

  private MixedVersionCluster(PackagedProgram program, Cluster nodes, List<String> tlsOptions) {
    this.program = program;
    this.nodes = nodes;
    this.tlsOptions = tlsOptions;
  }

  /** Installs the release whose tar file {@code deploy/upgrade} has built. */
  static PackagedProgram unpackRelease(Path directory) throws Exception {
    return PackagedProgram.unpackRelease(
        directory, Path.of(System.getProperty("released.package")));
  }

  /**
   * Starts all nodes with one version and feeds the initial clients.
   *
   * @param program also runs all later commands, such as feed and hash
   */
  static MixedVersionCluster start(PackagedProgram program, Path directory) throws Exception {
    Cluster nodes = Cluster.onLoopback(program, directory.resolve("cluster"), 3, Ports.freeBase());
    return new MixedVersionCluster(program, purgeLogOften(nodes), List.of()).startAndFeed();
  }

  /** Like {@link #start}, with mutual TLS between the nodes, and for feeders and commands. */
  static MixedVersionCluster startWithTls(PackagedProgram program, Path directory)
      throws Exception {
    MutualTlsCluster tls = new MutualTlsCluster(program, directory.resolve("cluster"));
    program.runSuccessfully(
        "cert", "client", "admin", "--role", "operator", "--dir", tls.caDirectory().toString());
    return new MixedVersionCluster(program, purgeLogOften(tls.cluster()), tls.tlsOptions("admin"))
        .startAndFeed();
  }

  /** Like {@link #start}, with the default options of the Raft log and the JVM. */
  static MixedVersionCluster startForManyLeases(PackagedProgram program, Path directory)
      throws Exception {
    Cluster nodes =
        Cluster.onLoopback(program, directory.resolve("cluster"), 3, Ports.freeBase())
            .setEnvironment(Map.of("BINDERY_JAVA_OPTS", ""));
    return new MixedVersionCluster(program, nodes, List.of()).startAndFeed();
  }

  // A node that loses its store then needs a checkpoint.
  private static Cluster purgeLogOften(Cluster nodes) {
    return nodes.set("raft.snapshot-interval", "5s").set("raft.kept-entries", 200);
  }

  private MixedVersionCluster startAndFeed() {
    nodes.start();
    try {
      runOnAllNodes("", "link", "put", "a", "2001:db8:a::/64");
      runOnAllNodes(JsonPutLines.of(1, INITIAL_CLIENTS), "feed", "json", "-");
      return this;
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  void runOnAllNodes(String input, String... arguments) {
    PackagedProgram.CommandResult result =
        program.inProcess().runWithInput(input, withOptions(nodes.serverOptions(), arguments));
    assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
  }

  private String[] withOptions(List<String> options, String... arguments) {
    return Stream.of(List.of(arguments), options, tlsOptions)
        .flatMap(List::stream)
        .toArray(String[]::new);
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
    try (BackgroundFeeder feeder =
        BackgroundFeeder.start(nodes, clientCount + 1, tlsOptions.toArray(String[]::new))) {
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

  /** Restarts all nodes without TLS. After that, use only {@link #nodes}. */
  void restartWithoutTls() {
    for (Node node : nodes.nodes()) {
      assertThat(node.stop()).isZero();
      Stream.of("tls.ca", "tls.crl", "tls.cert", "tls.key", "leasequery.tls-listen")
          .forEach(node::unset);
    }
    nodes.start();
  }

  /**
   * Asserts that every node returns every client that was fed with exactly its lease, and that all
   * nodes hold the same data.
   */
  void assertNothingLost() throws Exception {
    Map<String, Set<String>> fed = new TreeMap<>();
    for (int client = 1; client <= clientCount; client++) {
      fed.put(
          JsonPutLines.DUID_FORMAT.formatted(client),
          Set.of("address/20010db8000a0000%016x/128".formatted(0x1000 + client)));
    }
    for (int node = 1; node <= 3; node++) {
      byte[] link = InetAddress.getByName(LINK).getAddress();
      Map<String, Set<String>> returned = new TreeMap<>();
      SocketRequestor.send(nodes.node(node).leasequeryPort(), SocketRequestor.byLink(link, false))
          .clientData()
          .forEach(data -> returned.put(data.client(), data.leases().keySet()));
      assertThat(returned).as("n%d", node).isEqualTo(fed);
    }
    runOnAllNodes("", "hash", "--timeout=4m");
  }

  /** Raises the cluster level by one and returns the command's standard error. */
  String finalizeUpgrade() {
    List<String> server = List.of("--server", nodes.node(2).apiAddress());
    return program.runSuccessfully(withOptions(server, "upgrade", "finalize")).err();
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
