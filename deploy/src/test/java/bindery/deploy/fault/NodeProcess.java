package bindery.deploy.fault;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FakeTimeClock;
import bindery.deploy.testbed.process.LoopDisk;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Controls one node's process on a simulated host, with its own disk and clock. It tracks whether
 * the node should be running, so that a supervisor can restart it. Thread-safe.
 */
final class NodeProcess {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  private final PackagedProgram program;
  private final Path home;
  private final int host;
  private final String name;
  private final LoopDisk disk;
  private final StalledRequestors slowReaders;
  private @Nullable Process process;
  private boolean shouldRun;
  private boolean isPaused;
  private boolean hasAnswered;
  private int disturbances;
  private int unexpectedExits;
  private String damage = "";
  private String javaOptions = "";

  /**
   * Creates a node without starting it.
   *
   * @param home a new directory for its configuration and log
   */
  NodeProcess(PackagedProgram program, Path home, int host, String name, LoopDisk disk) {
    this.program = program;
    this.home = home;
    this.host = host;
    this.name = name;
    this.disk = disk;
    this.slowReaders = new StalledRequestors(host);
  }

  /**
   * Writes the configuration.
   *
   * @param isJoining whether the node waits to be added to the cluster
   * @param reads additional {@code leasequery} lines that set the read mode
   */
  void configure(List<NodeProcess> members, boolean isJoining, String... reads) throws IOException {
    Files.createDirectories(home);
    Files.writeString(clock(), "+0s\n");
    String names =
        members.stream()
            .map(
                node ->
                    node.name
                        + ": \""
                        + SimulatedNetwork.address(node.host)
                        + ":"
                        + FaultCluster.RAFT_PORT
                        + "\"")
            .collect(Collectors.joining(", "));
    String queries = Stream.of(reads).map(line -> "  " + line + "\n").collect(Collectors.joining());
    Files.writeString(
        configFile(),
        """
        cluster: fault
        node: %s
        data: %s
        join: %s
        insecure: true
        members: { %s }
        raft: { snapshot-log-bytes: 4MiB, snapshot-interval: 20s, kept-entries: 200 }
        api: { listen: "%s:%d" }
        http: { listen: "127.0.0.1:5472" }
        store: { cache: 64MiB, memtables: 16MiB, scrub-interval: 20s }
        leasequery:
          listen: "%s:%d"
          requestors: [ "%s" ]
          active: any
          max-connections: 100
          max-connections-per-requestor: 100
        """
                .formatted(
                    name,
                    dataDirectory(),
                    isJoining,
                    names,
                    SimulatedNetwork.address(host),
                    FaultCluster.API_PORT,
                    SimulatedNetwork.address(host),
                    FaultCluster.QUERY_PORT,
                    SimulatedNetwork.requestors())
            + queries);
  }

  String name() {
    return name;
  }

  int host() {
    return host;
  }

  LoopDisk disk() {
    return disk;
  }

  StalledRequestors slowReaders() {
    return slowReaders;
  }

  Path dataDirectory() {
    return disk.path().resolve(name);
  }

  private Path configFile() {
    return home.resolve("bindery.yaml");
  }

  private Path log() {
    return home.resolve("log");
  }

  private Path clock() {
    return home.resolve("clock");
  }

  /** Sets additional JVM options, which apply from the next start. */
  synchronized void setJavaOptions(String options) {
    javaOptions = options;
  }

  /** Starts the process unless it is running. */
  synchronized void start() {
    shouldRun = true;
    if (isAlive()) {
      return;
    }
    isPaused = false;
    hasAnswered = false;
    disturbances++;
    try {
      List<String> command =
          new ArrayList<>(
              SimulatedNetwork.onHost(
                  host, program.commandLine("node", "--config", configFile().toString())));
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .redirectInput(Path.of("/dev/null").toFile())
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
              .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()));
      FakeTimeClock.attach(builder.environment(), clock());
      if (!javaOptions.isEmpty()) {
        builder.environment().merge("BINDERY_JAVA_OPTS", javaOptions, (a, b) -> a + " " + b);
      }
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  synchronized boolean isAlive() {
    return process != null && process.isAlive();
  }

  /** Returns whether the node should be running but has exited. */
  synchronized boolean hasExitedUnexpectedly() {
    return shouldRun && !isAlive();
  }

  /** Returns whether the process is running and not paused. */
  synchronized boolean isUp() {
    return isAlive() && !isPaused;
  }

  /** Returns how often the process was disturbed. A query that overlaps a disturbance may fail. */
  synchronized int disturbances() {
    return disturbances;
  }

  /**
   * Records an answer, unless it may have come from a process that was replaced since.
   *
   * @param disturbancesBefore the value of {@link #disturbances} when the query was sent
   */
  synchronized void recordAnswer(int disturbancesBefore) {
    if (disturbances == disturbancesBefore) {
      hasAnswered = isUp();
    }
  }

  /** Returns whether the node is up and has answered since it started. */
  synchronized boolean isHealthy() {
    return isUp() && hasAnswered;
  }

  synchronized void recordUnexpectedExit() {
    disturbances++;
    unexpectedExits++;
  }

  /** Returns how often the node exited on its own since its files were damaged. */
  synchronized int unexpectedExits() {
    return unexpectedExits;
  }

  /** Records a description of damage to the node's files. */
  synchronized void setDamage(String description) {
    damage = description;
    unexpectedExits = 0;
  }

  /** Returns the description of the damage; empty if there is none. */
  synchronized String damage() {
    return damage;
  }

  synchronized void recordDisturbance() {
    disturbances++;
  }

  /** Prevents a restart when the process exits. */
  synchronized void expectExit() {
    shouldRun = false;
  }

  synchronized void kill() {
    disturbances++;
    shouldRun = false;
    if (process != null) {
      process.destroyForcibly();
      awaitExit(process);
    }
  }

  /** Stops the node gracefully, and returns whether it exited within a minute. */
  synchronized boolean stop() {
    disturbances++;
    shouldRun = false;
    if (process == null) {
      return true;
    }
    process.destroy();
    resume(); // a paused process handles no signal
    boolean isInTime = awaitExit(process);
    if (!isInTime) {
      process.destroyForcibly();
      awaitExit(process);
    }
    return isInTime;
  }

  private static boolean awaitExit(Process process) {
    try {
      return process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Suspends the process, like a machine that swaps or is being migrated. */
  synchronized void pause() {
    signal("STOP");
    isPaused = true;
  }

  synchronized void resume() {
    if (isPaused) {
      signal("CONT");
      isPaused = false;
    }
  }

  private void signal(String signalName) {
    disturbances++;
    if (process != null && process.isAlive()) {
      SystemCommands.run("kill -" + signalName + " " + process.pid());
    }
  }

  /** Sets the offset of the node's wall clock. */
  void setClock(Duration offset) {
    try {
      Files.writeString(clock(), "%+ds%n".formatted(offset.toSeconds()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean hasLogged(String text) throws IOException {
    return Files.readString(log()).contains(text);
  }

  /** Returns the last fatal error in the log; empty if there is none. */
  String lastError() {
    try (Stream<String> lines = Files.lines(log())) {
      return lines
          .filter(line -> line.contains("event=fatal") || line.startsWith("Error: "))
          .reduce("", (before, line) -> line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
