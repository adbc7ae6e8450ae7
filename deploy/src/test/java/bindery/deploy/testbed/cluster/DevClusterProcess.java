package bindery.deploy.testbed.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a three-node cluster with {@code bindery dev} and lets a test kill and restart its node
 * processes.
 */
public final class DevClusterProcess implements AutoCloseable {
  private static final int FIRST_EPHEMERAL_PORT = 32_768; // Linux: net.ipv4.ip_local_port_range

  private final PackagedProgram program;
  private final Path directory;
  private final int basePort;
  private final List<String> environment;
  private final Process dev;
  private final Map<Integer, Process> restarted = new HashMap<>();

  private DevClusterProcess(
      PackagedProgram program,
      Path directory,
      int basePort,
      List<String> environment,
      Process dev) {
    this.program = program;
    this.directory = directory;
    this.basePort = basePort;
    this.environment = environment;
    this.dev = dev;
  }

  /**
   * Starts three nodes and waits until all of them are serving.
   *
   * @param environment additional {@code NAME=VALUE} pairs, such as node options
   */
  public static DevClusterProcess start(
      PackagedProgram program, Path directory, String... environment) throws IOException {
    Files.createDirectories(directory);
    int basePort = freeBasePort();
    List<String> pairs = List.of(environment);
    Process dev =
        program.start(
            directory.resolve("dev.log"),
            pairs,
            "dev",
            "--nodes",
            "3",
            "--dir",
            directory.toString(),
            "--base-port",
            String.valueOf(basePort));
    DevClusterProcess cluster = new DevClusterProcess(program, directory, basePort, pairs, dev);
    cluster.awaitServing(1, 2, 3);
    return cluster;
  }

  /**
   * Returns a base port whose range was free a moment ago. The range is below the ephemeral ports,
   * because an outgoing connection could otherwise take a port before the node binds it.
   */
  public static int freeBasePort() throws IOException {
    for (int base = 10_000 + (int) (ProcessHandle.current().pid() % 150) * 100; ; base += 100) {
      if (base > FIRST_EPHEMERAL_PORT - 100) {
        throw new IOException("no free port range");
      }
      boolean free = true;
      for (int port = base + 1; free && port <= base + 34; port++) {
        try (ServerSocket socket = new ServerSocket(port)) {
          free = socket.isBound();
        } catch (IOException e) {
          free = false;
        }
      }
      if (free) {
        return base;
      }
    }
  }

  public String basePort() {
    return String.valueOf(basePort);
  }

  public int leasequeryPort(int node) {
    return basePort + 10 * (node - 1) + 1;
  }

  public String leasequeryAddress(int node) {
    return "127.0.0.1:" + leasequeryPort(node);
  }

  public int httpPort(int node) {
    return basePort + 10 * (node - 1) + 4;
  }

  /** Returns a node's value of a metric that has no labels; 0 if it is absent. */
  public double metric(int node, String name) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + httpPort(node) + "/metrics");
    return HttpClient.newHttpClient()
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body()
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
        .sum();
  }

  public String apiAddress(int node) {
    return "127.0.0.1:" + (basePort + 10 * (node - 1) + 2);
  }

  public Path dataDirectory(int node) {
    return directory.resolve("n" + node).resolve("data");
  }

  /** Kills a node with SIGKILL and waits for it to exit. */
  public void kill9(int node) throws IOException {
    ProcessHandle handle = handle(node);
    assertThat(handle.destroyForcibly()).isTrue();
    await().atMost(Duration.ofSeconds(30)).until(() -> !handle.isAlive());
  }

  private ProcessHandle handle(int node) throws IOException {
    Process process = restarted.get(node);
    if (process != null) {
      return process.toHandle();
    }
    long pid =
        Long.parseLong(Files.readString(directory.resolve("n" + node).resolve("pid")).strip());
    return ProcessHandle.of(pid).orElseThrow();
  }

  /** Stops a node with SIGTERM and returns its exit code. */
  public int stop(int node) throws IOException, InterruptedException {
    ProcessHandle handle = handle(node);
    assertThat(handle.destroy()).isTrue();
    await().atMost(Duration.ofSeconds(60)).until(() -> !handle.isAlive());
    Process process = restarted.get(node);
    if (process != null) {
      return process.waitFor();
    }
    // The released versions, which ReleasedProgramLong starts, print "ended with".
    Pattern exitLine =
        Pattern.compile(
            "n"
                + node
                + " \\(process "
                + handle.pid()
                + "\\) (?:exited with code|ended with) (\\d+)");
    return await()
        .until(
            () ->
                exitLine
                    .matcher(Files.readString(directory.resolve("dev.log")))
                    .results()
                    .map(found -> Integer.parseInt(found.group(1)))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Restarts a node that has exited. */
  public void restart(int node) throws IOException {
    restart(node, program);
  }

  /** Restarts a node on its existing data with another build of the program. */
  public void restart(int node, PackagedProgram program) throws IOException {
    Path home = directory.resolve("n" + node);
    restarted.put(
        node,
        program.start(
            home.resolve("log"),
            environment,
            "node",
            "--config",
            home.resolve("bindery.yaml").toString()));
  }

  /**
   * Starts an additional node with an empty data directory. It waits to be added to the cluster.
   */
  public void startJoiningMember(int node) throws IOException {
    startAdditionalNode(node, true, List.of(1, 2, 3, node));
  }

  /** Starts an additional node on its existing data directory, as a single-node cluster. */
  public void startAsSingleNodeCluster(int node) throws IOException {
    startAdditionalNode(node, false, List.of(node));
  }

  private void startAdditionalNode(int node, boolean isJoining, List<Integer> members)
      throws IOException {
    Path home = Files.createDirectories(directory.resolve("n" + node));
    Files.writeString(
        home.resolve("bindery.yaml"),
        """
        cluster: dev
        node: n%d
        data: %s
        join: %s
        members: { %s }
        api: { listen: "%s" }
        http: { listen: "127.0.0.1:%d" }
        leasequery: { listen: "%s" }
        """
            .formatted(
                node,
                dataDirectory(node),
                isJoining,
                members.stream()
                    .map(member -> "n" + member + ": \"" + raftAddress(member) + "\"")
                    .collect(Collectors.joining(", ")),
                apiAddress(node),
                httpPort(node),
                leasequeryAddress(node)));
    restart(node);
  }

  /** Returns a node's Raft address. */
  public String raftAddress(int node) {
    return "127.0.0.1:" + (basePort + 10 * (node - 1) + 3);
  }

  /** Returns the process of a node that the test has restarted. */
  public Process restartedProcess(int node) {
    Process process = restarted.get(node);
    if (process == null) {
      throw new IllegalStateException("n" + node + " was not restarted");
    }
    return process;
  }

  public String log(int node) throws IOException {
    return Files.readString(directory.resolve("n" + node).resolve("log"));
  }

  // Returns the last lines of each log, to explain why a node does not start.
  private String logTails() {
    StringBuilder text = new StringBuilder();
    for (String log : List.of("dev.log", "n1/log", "n2/log", "n3/log")) {
      text.append("\n--- ").append(log).append('\n');
      try {
        List<String> lines =
            Files.readAllLines(directory.resolve(log), StandardCharsets.ISO_8859_1);
        lines
            .subList(Math.max(0, lines.size() - 15), lines.size())
            .forEach(line -> text.append(line).append('\n'));
      } catch (IOException e) {
        text.append(e);
      }
    }
    return text.toString();
  }

  /** Waits until these nodes are ready and {@code bindery status} succeeds for them. */
  public void awaitServing(int... nodes) {
    IntStream.of(nodes).forEach(this::awaitReady);
    String servers =
        IntStream.of(nodes).mapToObj(this::apiAddress).collect(Collectors.joining(","));
    await()
        .atMost(ReadinessPoller.READY_TIMEOUT)
        .pollInterval(Duration.ofMillis(300))
        .untilAsserted(
            () -> {
              PackagedProgram.CommandResult outcome = program.run("status", "--server", servers);
              assertThat(outcome.exitCode()).as(() -> outcome.err() + logTails()).isZero();
            });
  }

  /** Waits until the Raft port of a joining member accepts connections. */
  public void awaitListening(int node) {
    int port = basePort + 10 * (node - 1) + 3;
    await()
        .atMost(ReadinessPoller.READY_TIMEOUT)
        .ignoreExceptions() // not listening yet
        .until(
            () -> {
              try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return socket.isConnected();
              }
            });
  }

  /** Waits until a node reports ready over HTTP, which avoids starting a command for each poll. */
  public void awaitReady(int node) {
    ReadinessPoller.awaitReady(httpPort(node));
  }

  /** Feeds JSON lines to a node, and fails unless all are accepted. */
  public void feed(int node, String lines) {
    PackagedProgram.CommandResult result =
        program.runWithInput(lines, "feed", "json", "-", "--server", apiAddress(node));
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  /** Like {@link #feed}, with the next node as the second server. */
  public void feedWithFailover(int node, String lines) {
    PackagedProgram.CommandResult result =
        program.runWithInput(
            lines,
            "feed",
            "json",
            "-",
            "--server",
            apiAddress(node),
            "--server",
            apiAddress(node % 3 + 1));
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  /** Waits until a node returns exactly {@code count} bindings for a link. */
  public void awaitBindings(int node, String link, int count) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(
            () ->
                assertThat(
                        program
                            .run(
                                "query",
                                "link",
                                link,
                                "-o",
                                "json",
                                "--server",
                                leasequeryAddress(node))
                            .lines())
                    .hasSize(count));
  }

  @Override
  public void close() {
    restarted.values().forEach(Process::destroy);
    dev.destroy();
    awaitExit(dev);
    restarted.values().forEach(DevClusterProcess::awaitExit);
  }

  private static void awaitExit(Process process) {
    try {
      if (!process.waitFor(40, TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
