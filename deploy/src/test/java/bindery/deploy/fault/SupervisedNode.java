package bindery.deploy.fault;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FakeTimeClock;
import bindery.deploy.testbed.process.LoopDisk;
import bindery.deploy.testbed.process.RestartableProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Controls one node's process on a simulated host, with its own disk and clock. It tracks whether
 * the node should be running, so that a supervisor can restart it. Thread-safe.
 */
final class SupervisedNode {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  private final Node node;
  private final Path home;
  private final int host;
  private final LoopDisk disk;
  private final StalledRequestors slowReaders;
  private boolean shouldRun;
  private boolean isPaused;
  private boolean hasAnswered;
  private int disturbances;
  private int unexpectedExits;
  private String damage = "";

  /**
   * Creates a node without starting it.
   *
   * @param home a new directory for its configuration and log
   */
  SupervisedNode(PackagedProgram program, Path home, int host, String name, LoopDisk disk) {
    this.home = home;
    this.host = host;
    this.disk = disk;
    this.slowReaders = new StalledRequestors(host);
    node =
        new Node(program, home, name, SimulatedNetwork.address(host), Ports.STANDARD)
            .setWrapper(SimulatedNetwork.host(host).command())
            .set("cluster", "fault")
            .set("data", disk.path().resolve(name))
            .set("insecure", true)
            .set("raft.snapshot-log-bytes", "4MiB")
            .set("raft.snapshot-interval", "20s")
            .set("raft.kept-entries", 200)
            .set("http.listen", "127.0.0.1:" + Ports.STANDARD.http())
            .set("store.cache", "64MiB")
            .set("store.memtables", "16MiB")
            .set("store.scrub-interval", "20s")
            .set("leasequery.requestors", List.of(SimulatedNetwork.requestors()))
            .set("leasequery.active", "any")
            .set("leasequery.max-connections", 100)
            .set("leasequery.max-connections-per-requestor", 100);
    Map<String, String> environment = new HashMap<>();
    FakeTimeClock.attach(environment, clock());
    node.process().setEnvironment(environment);
  }

  /**
   * Sets the members for the next start, and resets the clock.
   *
   * @param isJoining whether the node waits to be added to the cluster
   */
  void configure(List<SupervisedNode> members, boolean isJoining) throws IOException {
    Files.createDirectories(home);
    setClock(Duration.ZERO);
    node.setJoining(isJoining).setMembers(members.stream().map(SupervisedNode::node).toList());
  }

  Node node() {
    return node;
  }

  String name() {
    return node.name();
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
    return node.dataDirectory();
  }

  private Path clock() {
    return home.resolve("clock");
  }

  /** Sets additional JVM options, which apply from the next start. */
  synchronized void setJavaOptions(String options) {
    node.process().setEnvironment(RestartableProcess.javaOptions(options));
  }

  /** Selects the version of the program, from the next start. */
  synchronized void setProgram(PackagedProgram program) {
    node.setProgram(program);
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
    node.start();
  }

  synchronized boolean isAlive() {
    return node.process().isAlive();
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
    node.close();
  }

  /** Stops the node gracefully, and returns whether it exited within a minute. */
  synchronized boolean stop() {
    disturbances++;
    shouldRun = false;
    if (!isAlive()) {
      return true;
    }
    node.process().terminate();
    resume(); // a paused process handles no signal
    boolean isInTime = node.process().exitsWithin(STOP_TIMEOUT);
    node.close();
    return isInTime;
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
    if (isAlive()) {
      node.process().signal(signalName);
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

  boolean hasLogged(String text) {
    return node.log().contains(text);
  }

  /** Returns the last fatal error in the log; empty if there is none. */
  String lastError() {
    return node.log()
        .lines()
        .filter(line -> line.contains("event=fatal") || line.startsWith("Error: "))
        .reduce("", (before, line) -> line);
  }
}
