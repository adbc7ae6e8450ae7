package bindery.deploy.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.feeder.Feeders;
import bindery.deploy.testbed.process.RestartableProcess;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the nodes and feeders of one cluster, and kills them when it is closed. The nodes are
 * numbered from 1, and node 1 has its files in {@code n1} under the cluster's directory.
 *
 * <pre>{@code
 * try (Cluster cluster = Cluster.startLikeDev(program, directory)) {
 *   cluster.feed(1, lines);
 *   cluster.node(1).kill();
 *   cluster.awaitBindings(2, link, 100);
 * }
 * }</pre>
 *
 * <p>One thread at a time may change the cluster. Any thread may query its nodes.
 */
public final class Cluster implements AutoCloseable {
  static final String LOOPBACK = "127.0.0.1";

  /** The time that a cluster may take to start or to show a change, even on a busy machine. */
  public static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final PackagedProgram program;
  private final Path directory;
  private final IntFunction<String> hosts;
  private final IntFunction<Ports> ports;
  private final Map<String, Object> sharedOptions = new HashMap<>();
  private final Map<String, String> sharedEnvironment = new HashMap<>();
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final List<RestartableProcess> feeders = new CopyOnWriteArrayList<>();

  private Cluster(
      PackagedProgram program,
      Path directory,
      int size,
      IntFunction<String> hosts,
      IntFunction<Ports> ports) {
    this.program = program;
    this.directory = directory;
    this.hosts = hosts;
    this.ports = ports;
    for (int i = 0; i < size; i++) {
      addNode();
    }
    nodes.forEach(node -> node.setMembers(nodes));
  }

  /** Prepares three nodes with the options of {@code bindery dev}, on free loopback ports. */
  public static Cluster likeDev(PackagedProgram program, Path directory) {
    return onLoopback(program, directory, 3, Ports.freeBase())
        .set("cluster", "dev")
        .set("leasequery.active", "any");
  }

  /** Starts the nodes of {@link #likeDev}, and waits until they are serving. */
  public static Cluster startLikeDev(PackagedProgram program, Path directory) {
    Cluster cluster = likeDev(program, directory).start();
    cluster.awaitServing(1, 2, 3);
    return cluster;
  }

  /** Prepares nodes on loopback, with the ports of {@link Ports#of}. */
  public static Cluster onLoopback(
      PackagedProgram program, Path directory, int size, int basePort) {
    return new Cluster(
        program, directory, size, node -> LOOPBACK, node -> Ports.of(basePort, node));
  }

  /**
   * Prepares nodes without TLS on the standard ports of separate hosts. {@link Node#setWrapper}
   * puts a node into its host's namespace.
   *
   * @param hosts returns the address for a node's number
   */
  public static Cluster onHosts(
      PackagedProgram program, Path directory, int size, IntFunction<String> hosts) {
    return new Cluster(program, directory, size, hosts, node -> Ports.STANDARD)
        .set("insecure", true);
  }

  /** Sets an option of all nodes, including those that are added later; see {@link Node#set}. */
  @CanIgnoreReturnValue
  public Cluster set(String key, Object value) {
    sharedOptions.put(key, value);
    nodes.forEach(node -> node.set(key, value));
    return this;
  }

  /** Sets environment variables of all nodes, including those that are added later. */
  @CanIgnoreReturnValue
  public Cluster setEnvironment(Map<String, String> variables) {
    sharedEnvironment.putAll(variables);
    nodes.forEach(node -> node.process().setEnvironment(variables));
    return this;
  }

  /** Reduces the memory of the stores, for tests that run many other processes. */
  @CanIgnoreReturnValue
  public Cluster useSmallStores() {
    return set("store.cache", "64MiB").set("store.memtables", "16MiB");
  }

  /** Prepares a node with the next number, which lists only itself as a member. */
  @CanIgnoreReturnValue
  public Node addNode() {
    int number = nodes.size() + 1;
    String name = "n" + number;
    Node node =
        new Node(program, directory.resolve(name), name, hosts.apply(number), ports.apply(number));
    sharedOptions.forEach(node::set);
    node.process().setEnvironment(sharedEnvironment);
    nodes.add(node);
    return node.setMembers(List.of(node));
  }

  /** Prepares a node with the next number, which waits for {@code bindery member add}. */
  public Node addJoiningNode() {
    return addNode().setJoining(true).setMembers(nodes);
  }

  /**
   * Starts the nodes that are down, and calls {@link #awaitReady}. A failure closes the cluster.
   */
  @CanIgnoreReturnValue
  public Cluster start() {
    try {
      nodes.forEach(Node::start);
      awaitReady();
      return this;
    } catch (RuntimeException | AssertionError e) {
      close();
      throw e;
    }
  }

  /**
   * Waits until all nodes are ready, and each knows that the others are. A node learns this only
   * from their next heartbeats, and reports a degraded cluster until then.
   */
  public void awaitReady() {
    nodes.forEach(Node::awaitReady);
    nodes.forEach(Node::awaitHealthyCluster);
  }

  public Node node(int number) {
    return nodes.get(number - 1);
  }

  public List<Node> nodes() {
    return List.copyOf(nodes);
  }

  public List<Node> runningNodes() {
    return nodes.stream().filter(node -> node.process().isAlive()).toList();
  }

  /** Waits until a running node reports that it is the leader, and returns it. */
  public Node leader() {
    return await("a leader")
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(this::findLeader, Optional::isPresent)
        .orElseThrow();
  }

  private Optional<Node> findLeader() throws IOException {
    for (Node node : runningNodes()) {
      if (node.isLeader()) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  /** Returns a {@code --server} option for the API of each node. */
  public List<String> serverOptions() {
    return nodes.stream().flatMap(node -> Stream.of("--server", node.apiAddress())).toList();
  }

  /** Runs {@code bindery ARGUMENTS} against all nodes, and returns the result even if it fails. */
  public PackagedProgram.CommandResult run(String... arguments) {
    return program.run(withServerOptions(arguments));
  }

  /** Like {@link #run}, for setup and polling; see {@link PackagedProgram#inProcess}. */
  public PackagedProgram.CommandResult runInProcess(String... arguments) {
    return program.inProcess().run(withServerOptions(arguments));
  }

  private String[] withServerOptions(String... arguments) {
    return Stream.concat(Stream.of(arguments), serverOptions().stream()).toArray(String[]::new);
  }

  /** Asserts that all nodes have the same content hash at one revision. */
  public void assertHashesMatch() {
    PackagedProgram.CommandResult hash = runInProcess("hash");
    assertThat(hash.exitCode()).as(hash.out() + hash.err()).isZero();
  }

  /** Prepares a feeder for all nodes; see {@link Feeders#create}. The cluster closes it. */
  public RestartableProcess addFeeder(String name, List<String> arguments) {
    RestartableProcess feeder = Feeders.create(program, directory, name, arguments, nodes);
    feeders.add(feeder);
    return feeder;
  }

  /** Adds a feeder and starts it, without waiting. */
  @CanIgnoreReturnValue
  public RestartableProcess startFeeder(String name, String... arguments) {
    RestartableProcess feeder = addFeeder(name, List.of(arguments));
    feeder.start();
    return feeder;
  }

  /** Returns the feeders in the order in which they were added. */
  public List<RestartableProcess> feeders() {
    return List.copyOf(feeders);
  }

  /** Feeds JSON lines to a node, and fails unless all are accepted. */
  public void feed(int node, String lines) {
    Feeders.feedJson(program.inProcess(), lines, List.of(node(node)));
  }

  /** Like {@link #feed}, with the next node as the second server. */
  public void feedWithFailover(int node, String lines) {
    Feeders.feedJson(
        program.inProcess(), lines, List.of(node(node), node(node % nodes.size() + 1)));
  }

  /** Waits until these nodes are ready and {@code bindery status} succeeds for them. */
  public void awaitServing(int... numbers) {
    List<Node> awaited = IntStream.of(numbers).mapToObj(this::node).toList();
    awaited.forEach(Node::awaitReady);
    String servers = awaited.stream().map(Node::apiAddress).collect(Collectors.joining(","));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              PackagedProgram.CommandResult status =
                  program.inProcess().run("status", "--server", servers);
              assertThat(status.exitCode()).as(() -> status.err() + logTails()).isZero();
            });
  }

  /** Waits until a node returns exactly {@code count} bindings for a link. */
  public void awaitBindings(int node, String link, int count) {
    String[] query = {
      "query", "link", link, "-o", "json", "--server", node(node).leasequeryAddress()
    };
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () -> {
              PackagedProgram.CommandResult answer = program.inProcess().run(query);
              assertThat(answer.lines()).as(() -> answer.err() + logTails()).hasSize(count);
            });
  }

  /** Returns the last lines of the log of each node and feeder. */
  public String logTails() {
    return Stream.concat(nodes.stream().map(Node::process), feeders.stream())
        .map(RestartableProcess::logTail)
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    feeders.forEach(RestartableProcess::close);
    nodes.forEach(Node::close);
  }
}
