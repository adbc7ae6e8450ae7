package bindery.deploy.testbed.cluster;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.feeder.Feeders;
import bindery.deploy.testbed.network.Http;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.model.HostPort;
import bindery.raft.storage.BootstrapPermit;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;

/**
 * Configures and runs one packaged node, and reads its HTTP endpoints. Options that a test does not
 * set keep the product's defaults. Changes apply from the next {@link #start}.
 *
 * <p>One thread at a time may configure, start and stop the node. Any thread may query it.
 */
public final class Node implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path home;
  private final Map<String, Object> options = new ConcurrentHashMap<>();
  private final RestartableProcess process;
  private PackagedProgram program;
  private List<String> wrapper = List.of();
  private boolean hasStarted;
  private boolean isJoining;
  private volatile String host;

  /**
   * Creates a single-node cluster without starting it.
   *
   * @param home the directory for its configuration, log and data
   * @param host the address on which it listens; an IPv6 address is in brackets
   */
  public Node(PackagedProgram program, Path home, String name, String host, Ports ports) {
    this.program = program;
    this.home = home;
    this.host = host;
    process = new RestartableProcess(name, command(), Map.of(), home.resolve("log"));
    set("node", name);
    set("data", home.resolve("data"));
    set("leasequery.listen", host + ":" + ports.leasequery());
    set("api.listen", host + ":" + ports.api());
    set("raft.listen", host + ":" + ports.raft());
    set("http.listen", host + ":" + ports.http());
  }

  /** Creates a single-node cluster on free loopback ports, without starting it. */
  public static Node onLoopback(PackagedProgram program, Path home) {
    return new Node(program, home, "n1", Cluster.LOOPBACK, Ports.of(Ports.freeBase(), 1));
  }

  /**
   * Sets an option in the configuration file.
   *
   * @param key such as {@code leasequery.reads}
   * @param value a string, number, boolean, path, list or map
   */
  @CanIgnoreReturnValue
  public Node set(String key, Object value) {
    options.put(key, value instanceof Path ? value.toString() : value);
    return this;
  }

  /** Restores the default of an option. */
  public void unset(String key) {
    options.remove(key);
  }

  /** Lists these nodes as the members, with their current names and Raft addresses. */
  @CanIgnoreReturnValue
  public Node setMembers(List<Node> members) {
    Map<String, String> addresses = new LinkedHashMap<>();
    members.forEach(member -> addresses.put(member.name(), member.raftAddress()));
    return set("members", addresses);
  }

  /** Selects another version of the program. */
  @CanIgnoreReturnValue
  public Node setProgram(PackagedProgram program) {
    this.program = program;
    return this;
  }

  /** Runs the node through a command, such as {@code nsenter}, that executes its last arguments. */
  @CanIgnoreReturnValue
  public Node setWrapper(List<String> wrapper) {
    this.wrapper = List.copyOf(wrapper);
    return this;
  }

  /** Sets the address at which the test reaches listeners that are bound to all addresses. */
  @CanIgnoreReturnValue
  public Node setHost(String host) {
    this.host = host;
    return this;
  }

  public String name() {
    return option("node");
  }

  public Path dataDirectory() {
    return Path.of(option("data"));
  }

  public String leasequeryAddress() {
    return address("leasequery");
  }

  public InetSocketAddress leasequerySocketAddress() {
    return socketAddress(leasequeryAddress());
  }

  public int leasequeryPort() {
    return leasequerySocketAddress().getPort();
  }

  public String apiAddress() {
    return address("api");
  }

  public String raftAddress() {
    return address("raft");
  }

  public String httpAddress() {
    return address("http");
  }

  public int httpPort() {
    return socketAddress(httpAddress()).getPort();
  }

  private String address(String listener) {
    return option(listener + ".listen").replaceFirst("^(\\[::]|0\\.0\\.0\\.0)", host);
  }

  private static InetSocketAddress socketAddress(String address) {
    HostPort parsed = HostPort.parse(address);
    return new InetSocketAddress(parsed.host(), parsed.port());
  }

  private String option(String key) {
    return Objects.requireNonNull(options.get(key), key).toString();
  }

  /** Writes the configuration file and returns its path. */
  @CanIgnoreReturnValue
  public Path writeConfig() {
    ObjectNode root = JSON.createObjectNode();
    new TreeMap<>(options)
        .forEach(
            (key, value) -> {
              JsonPointer path = JsonPointer.compile("/" + key.replace('.', '/'));
              root.withObject(path.head()).putPOJO(path.last().getMatchingProperty(), value);
            });
    try {
      Files.createDirectories(home);
      return Files.writeString(configFile(), root.toPrettyString()); // JSON is valid YAML
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path configFile() {
    return home.resolve("bindery.yaml");
  }

  private List<String> command() {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(program.commandLine("node", "--config", configFile().toString()));
    return command;
  }

  /**
   * Writes the file of {@code bindery node --init}, without the cost of a JVM. Version 1.0.0 and
   * older ignore that file.
   */
  public static void permitBootstrap(Path dataDirectory) {
    try {
      BootstrapPermit.write(dataDirectory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sets whether the first start waits to be added to a cluster, instead of creating one. */
  @CanIgnoreReturnValue
  public Node setJoining(boolean value) {
    isJoining = value;
    return this;
  }

  /**
   * Starts the node unless it is running, and does not wait for it. The first start may create a
   * cluster, unless the node has data or {@linkplain #setJoining joins one}.
   */
  @CanIgnoreReturnValue
  public Node start() {
    if (!process.isAlive()) {
      if (!hasStarted && !isJoining && Files.notExists(dataDirectory().resolve("member"))) {
        permitBootstrap(dataDirectory());
      }
      hasStarted = true;
      writeConfig();
      process.setCommand(command());
      process.start();
    }
    return this;
  }

  /** Stops the node with SIGTERM and returns its exit code. */
  @CanIgnoreReturnValue
  public int stop() {
    return process.stop(STOP_TIMEOUT);
  }

  /** Kills the node with SIGKILL, and fails if it has already exited. */
  public void kill() {
    process.requireAlive();
    process.kill();
  }

  public RestartableProcess process() {
    return process;
  }

  public String log() {
    return process.log();
  }

  /** Waits until an assertion about the log holds. A node writes its log asynchronously. */
  public void awaitLog(Consumer<String> assertion) {
    await()
        .atMost(Cluster.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> assertion.accept(log()));
  }

  /** Starts a feeder that uses only this node; see {@link Feeders#create}. The caller closes it. */
  public RestartableProcess startFeeder(String name, String... arguments) {
    RestartableProcess feeder =
        Feeders.create(program, home, name, List.of(arguments), List.of(this));
    feeder.start();
    return feeder;
  }

  /** Waits until the node reports ready, and fails with the end of its log otherwise. */
  public void awaitReady() {
    process.awaitCondition("ready", () -> passes("/readyz"));
  }

  /** Waits until the node reports a healthy cluster, unless its release lacks that metric. */
  void awaitHealthyCluster() {
    process.awaitCondition(
        "a healthy cluster",
        () -> {
          try {
            return !Http.body(httpAddress(), "/metrics")
                .contains("bindery_cluster_state{state=\"healthy\"} 0");
          } catch (IOException noResponse) {
            return false;
          }
        });
  }

  /**
   * Waits until the Raft port accepts connections. A joining node is not ready until it is added.
   */
  public void awaitListening() {
    process.awaitCondition(
        "listening",
        () -> {
          try (Socket socket = new Socket()) {
            socket.connect(socketAddress(raftAddress()));
            return true;
          } catch (IOException notListening) {
            return false;
          }
        });
  }

  /** Returns true if a health endpoint returns 200. */
  public boolean passes(String path) {
    return httpStatus(path) == 200;
  }

  /** Returns the status of an HTTP request, or 0 if there is no response. */
  public int httpStatus(String path) {
    return Http.status(httpAddress(), path);
  }

  /** Returns the sum of a metric over all its labels; 0 if it is absent. */
  public double metric(String name) throws IOException {
    return samples(name).sum();
  }

  /** Returns true if the metric has this value for any labels. */
  public boolean hasMetric(String name, int value) throws IOException {
    return samples(name).anyMatch(sample -> sample == value);
  }

  public boolean isLeader() throws IOException {
    return hasMetric("bindery_raft_is_leader", 1);
  }

  private DoubleStream samples(String name) throws IOException {
    return Http.body(httpAddress(), "/metrics")
        .lines()
        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
  }

  @Override
  public void close() {
    process.close();
  }
}
