package bindery.raft.fault;

import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.base.DurableFiles;
import bindery.base.Member;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.TestReplicaOptions;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaOptions.MemberIdentity;
import bindery.raft.model.ReplicaOptions.Timing;
import bindery.raft.storage.DirectoryMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/**
 * Runs the numbered nodes of one seed, injects faults into them, and records what happened. One
 * thread may call the methods.
 *
 * <p>Several clusters run at once. Each has its own loopback address, because a port is free while
 * its node is down. The names of the nodes contain the seed, so that the log can be searched.
 */
final class SupervisedCluster implements AutoCloseable {
  /** One digit, so that no name is the start of another. */
  static final int NODES_MAX = 9;

  /**
   * The time after which a condition counts as failed. A healthy cluster needs a few seconds. The
   * addition of a silent member fails after a minute, and that member's download can time out next.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("fault.timeout", 240));

  // A shorter election timeout costs CPU time for heartbeats, and saves little of the duration.
  private static final Timing TIMING = new Timing(Duration.ofSeconds(1), Duration.ofSeconds(2));
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final AtomicInteger CLUSTERS = new AtomicInteger();
  private static final List<Integer> PORTS = new ArrayList<>();

  /** The ways in which a node misses what the others do. */
  enum Outage {
    KILL,
    SHUTDOWN,
    PAUSE,
    FULL_DISK,
    ISOLATION,
    INBOUND_CUT,
    OUTBOUND_CUT,
    LOST_REPLIES
  }

  /** What happens to the store of a stopped node. Its log, term and vote stay intact. */
  enum StoreFault {
    LOST,
    DAMAGED,
    OLD
  }

  private final long seed;
  private final Path directory;
  private final String host;
  private final SimulatedLinks links = new SimulatedLinks();
  private final Map<Integer, SupervisedReplica> nodes = new TreeMap<>();
  private final Set<Integer> nodesWithLostReplies = new TreeSet<>();
  private final List<String> history = new CopyOnWriteArrayList<>();
  private final long startNanos = System.nanoTime();

  SupervisedCluster(long seed, Path directory) {
    this.seed = seed;
    this.directory = directory;
    int number = CLUSTERS.getAndIncrement();
    host = "127.1.%d.%d".formatted(number / 250 % 250, 1 + number % 250);
  }

  private static synchronized int port(int index) throws IOException {
    while (PORTS.size() <= index) {
      PORTS.add(FreePorts.next());
    }
    return PORTS.get(index);
  }

  String name(int node) {
    return "s" + seed + "-n" + node;
  }

  Set<String> names(Collection<Integer> numbers) {
    return numbers.stream().map(this::name).collect(Collectors.toCollection(TreeSet::new));
  }

  Member member(int node) throws IOException {
    return new Member(name(node), host + ":" + port(node));
  }

  SupervisedReplica node(int node) {
    return Objects.requireNonNull(nodes.get(node));
  }

  /** Returns a node's replica, or throws if it is down, starting or paused. */
  Replica replica(int node) {
    return node(node).running().orElseThrow(() -> new AssertionError(node(node).describe()));
  }

  List<Replica> running() {
    return nodes.values().stream().flatMap(node -> node.running().stream()).toList();
  }

  /** Returns the leader with the highest term, or throws if there is none. */
  Replica leader() {
    Optional<Replica> leader =
        running().stream()
            .filter(replica -> ReplicaParts.of(replica).ratis.isLeaderReady())
            .max(Comparator.comparingLong(replica -> ReplicaParts.of(replica).ratis.term()));
    return leader.orElseThrow(() -> new AssertionError("no leader"));
  }

  boolean hasAnonymousCaller() {
    return links.hasAnonymousCaller();
  }

  /** Creates the cluster, and waits until each voter has its first entry. */
  void bootstrap(Set<Integer> voters) throws IOException {
    for (int node : voters) {
      create(node, voters, /* isJoining= */ false);
    }
    for (int node : voters) {
      eventually(
          name(node) + " has not joined",
          () -> {
            if (TestCluster.marker(node(node).dataDirectory()).state()
                != DirectoryMarker.State.JOINED) {
              throw new AssertionError(node(node).describe());
            }
          });
    }
  }

  /** Starts a new node whose options list these voters and itself. */
  void create(int node, Set<Integer> voters, boolean isJoining) throws IOException {
    Set<Integer> listed = new TreeSet<>(voters);
    listed.add(node);
    List<Member> members = new ArrayList<>();
    for (int each : listed) {
      members.add(member(each));
    }
    String listen = host + ":" + port(NODES_MAX + node);
    Path data = directory.resolve(name(node));
    ReplicaOptions options =
        TestReplicaOptions.of(
            new MemberIdentity(TestCluster.NAME, name(node), data, listen, members, isJoining),
            TIMING);
    nodes.put(
        node,
        new SupervisedReplica(member(node), TestCluster.withEarlyPurge(options), links, this::log));
    node(node).start();
  }

  void inject(Outage outage, int node) {
    String name = name(node);
    switch (outage) {
      case KILL -> kill(Set.of(node));
      case SHUTDOWN -> {
        node(node).shutDown();
        awaitStopped(node(node));
      }
      case PAUSE -> {
        inject(Outage.ISOLATION, node);
        node(node).pause();
      }
      case FULL_DISK -> node(node).setDiskFull(true);
      case ISOLATION ->
          links.hold(traffic -> traffic.from().equals(name) || traffic.to().equals(name));
      case INBOUND_CUT -> links.hold(traffic -> traffic.to().equals(name));
      case OUTBOUND_CUT -> links.hold(traffic -> traffic.from().equals(name));
      case LOST_REPLIES -> {
        nodesWithLostReplies.add(node);
        links.hold(traffic -> traffic.from().equals(name) && traffic.isReply());
      }
    }
  }

  void killIfRepliesAreLost(String name) {
    for (int node : nodesWithLostReplies) {
      if (name(node).equals(name)) {
        log("  kill " + node + ", which leads although its replies are lost");
        kill(Set.of(node));
      }
    }
  }

  /** Holds back what one node sends to another. */
  void cut(int from, int to) {
    links.hold(traffic -> traffic.from().equals(name(from)) && traffic.to().equals(name(to)));
  }

  /** Ends all cuts, pauses and full disks, and starts those of these nodes that are down. */
  void heal(Set<Integer> started, boolean deliversLate) {
    for (SupervisedReplica node : nodes.values()) {
      node.setDiskFull(false);
      node.resume();
    }
    nodesWithLostReplies.clear();
    links.heal(deliversLate);
    started.forEach(node -> node(node).start());
  }

  void kill(Set<Integer> killed) {
    killed.forEach(node -> node(node).kill());
    killed.forEach(node -> awaitStopped(node(node)));
  }

  void killAllExcept(Set<Integer> survivors) {
    Set<Integer> others = new TreeSet<>(nodes.keySet());
    others.removeAll(survivors);
    kill(others);
  }

  private static void awaitStopped(SupervisedReplica node) {
    eventually(
        node.name() + " does not stop",
        () -> {
          if (!node.isStopped()) {
            throw new AssertionError("it is still starting or closing");
          }
        });
  }

  /** Saves the copy of a running node's store that {@link StoreFault#OLD} puts back. */
  void saveStore(int node) {
    eventually(
        name(node) + " creates no checkpoint",
        () -> {
          DurableFiles.delete(savedStore(node));
          var unused = replica(node).store().checkpoint(savedStore(node));
        });
  }

  private Path savedStore(int node) {
    return directory.resolve("saved-" + node);
  }

  /** Kills a node, and changes its store. */
  void breakStore(StoreFault fault, int node) throws IOException {
    kill(Set.of(node));
    Path store = node(node).dataDirectory().resolve("store");
    switch (fault) {
      case LOST -> DurableFiles.delete(store);
      case DAMAGED -> {
        try (Stream<Path> files = Files.walk(store)) {
          for (Path file : files.filter(each -> each.endsWith("CURRENT")).toList()) {
            Files.delete(file);
          }
        }
      }
      case OLD -> {
        DurableFiles.delete(store);
        Files.move(savedStore(node), store);
      }
    }
  }

  /** Repeats an action until it throws nothing, and fails with this message after the timeout. */
  static void eventually(String failure, ThrowingRunnable action) {
    Throwable[] last = {new AssertionError("no attempt has ended")};
    try {
      await()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(POLL_INTERVAL)
          .pollInSameThread()
          .dontCatchUncaughtExceptions() // that handler is global, and clusters run at once
          .until(
              () -> {
                try {
                  action.run();
                  return true;
                } catch (Violation e) {
                  throw e;
                } catch (Throwable e) {
                  last[0] = e;
                  return false;
                }
              });
    } catch (ConditionTimeoutException e) {
      throw new Violation(failure + " after " + TIMEOUT.toSeconds() + " s: " + last[0]);
    }
  }

  /** Reports a broken guarantee, which {@link #eventually} does not retry. */
  static final class Violation extends RuntimeException {
    Violation(String message) {
      super(message);
    }
  }

  /** Adds a line to the history. Thread-safe. */
  void log(String event) {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    history.add("%6d ms  %s".formatted(millis, event));
  }

  /** Returns the history, and the state of each node. */
  String describe() {
    List<String> lines = new ArrayList<>(history);
    nodes.values().forEach(node -> lines.add(node.describe()));
    return String.join("\n", lines);
  }

  @Override
  public void close() throws IOException {
    try (links) {
      nodes.values().forEach(SupervisedReplica::kill);
      nodes.values().forEach(SupervisedReplica::abortStart);
      nodes.values().forEach(SupervisedCluster::awaitStopped);
    }
    DurableFiles.delete(directory);
  }
}
