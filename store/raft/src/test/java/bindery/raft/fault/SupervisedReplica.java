package bindery.raft.fault;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import bindery.TestThreads;
import bindery.base.Member;
import bindery.model.HostPort;
import bindery.raft.Replica;
import bindery.raft.ReplicaParts;
import bindery.raft.TestCluster;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.model.ReplicaStatus;
import bindery.raft.task.DiskProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one replica, and starts it again after a fatal error or a failed start, as systemd does. A
 * start can wait for other members, so it runs on its own thread. One thread may call the methods.
 */
final class SupervisedReplica {
  private static final Duration RESTART_DELAY = Duration.ofMillis(500);
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(4);

  private enum Exit {
    FATAL_ERROR,
    KILL,
    SHUTDOWN
  }

  private final Member member;
  private final ReplicaOptions options;
  private final SimulatedLinks links;
  private final Consumer<String> history;
  private final SimulatedDisk disk = new SimulatedDisk();
  private CompletableFuture<Exit> stopRequest = CompletableFuture.completedFuture(Exit.KILL);
  private CompletableFuture<?> resumption = CompletableFuture.completedFuture(true);
  private @Nullable Thread supervisor;
  private volatile @Nullable Replica replica;
  private volatile boolean isStarting;
  private volatile String lastError = "";

  SupervisedReplica(
      Member member, ReplicaOptions options, SimulatedLinks links, Consumer<String> history) {
    this.member = member;
    this.options = options;
    this.links = links;
    this.history = history;
  }

  String name() {
    return member.name();
  }

  Path dataDirectory() {
    return options.identity().dataDirectory();
  }

  /** Returns the replica, unless it is down, starting or paused. */
  Optional<Replica> running() {
    return resumption.isDone() ? Optional.ofNullable(replica) : Optional.empty();
  }

  /** Starts the node unless it is supervised already, and does not wait. */
  void start() {
    if (stopRequest.isDone()) {
      CompletableFuture<Exit> request = new CompletableFuture<>();
      stopRequest = request;
      Thread thread = new Thread(() -> supervise(request), "supervisor-" + name());
      thread.setDaemon(true);
      thread.start();
      supervisor = thread;
    }
  }

  private void supervise(CompletableFuture<Exit> request) {
    while (!request.isDone()) {
      try {
        if (!disk.isFull) { // a node refuses to start on a full disk
          runUntilExit(request);
        }
      } catch (IOException | RuntimeException e) {
        recordError("does not start: " + e);
      } finally {
        links.unplug(name());
      }
      request.copy().completeOnTimeout(Exit.KILL, RESTART_DELAY.toMillis(), MILLISECONDS).join();
    }
  }

  private void runUntilExit(CompletableFuture<Exit> request) throws IOException {
    CompletableFuture<Exit> exit = request.copy();
    links.plugIn(name(), address(member.address()), address(options.identity().listen()));
    Consumer<String> onFatal =
        reason -> {
          recordError("exits: " + reason);
          exit.complete(Exit.FATAL_ERROR);
        };
    Replica started;
    isStarting = true;
    try {
      started = TestCluster.startReplica(options, onFatal, PROPOSAL_TIMEOUT, disk);
    } finally {
      isStarting = false;
    }
    replica = started;
    Exit cause = exit.join();
    replica = null;
    if (cause == Exit.SHUTDOWN) {
      ReplicaParts.of(started).leadershipTransfer.transferBeforeShutdown();
    }
    links.unplug(name());
    TestCluster.crashReplica(started);
  }

  private static InetSocketAddress address(String text) {
    HostPort parsed = HostPort.parse(text);
    return new InetSocketAddress(parsed.host(), parsed.port());
  }

  private void recordError(String error) {
    if (!error.equals(lastError)) {
      history.accept(name() + " " + error);
    }
    lastError = error;
  }

  /** Ends the node without a word to the others. See {@link #isStopped}. */
  void kill() {
    stopRequest.complete(Exit.KILL);
    links.unplug(name());
    resume();
  }

  /** Ends the node after a leadership transfer. See {@link #isStopped}. */
  void shutDown() {
    stopRequest.complete(Exit.SHUTDOWN);
  }

  /** Returns whether the node has released its data directory. */
  boolean isStopped() {
    return supervisor == null || !supervisor.isAlive();
  }

  /** Ends a start that waits for another member's store. The data directory is then unusable. */
  void abortStart() {
    if (supervisor != null && isStarting) {
      supervisor.interrupt();
    }
  }

  /**
   * Freezes the node's role and term, by holding the lock of its Ratis server. With its traffic
   * held too, a leader resumes as a leader, like a suspended process.
   */
  void pause() {
    Optional<Object> lock = running().map(each -> ReplicaParts.of(each).ratis.division());
    CompletableFuture<?> resumed = new CompletableFuture<>();
    resumption = resumed;
    lock.ifPresent(
        division ->
            TestThreads.NEW_THREAD.execute(
                () -> {
                  synchronized (division) {
                    resumed.join();
                  }
                }));
  }

  void resume() {
    resumption.complete(null);
  }

  void setDiskFull(boolean isFull) {
    disk.isFull = isFull;
  }

  /** Describes the node's role, progress and list of members. */
  String describe() {
    Optional<Replica> current = running();
    if (current.isEmpty()) {
      return name() + (stopRequest.isDone() ? ": down" : ": paused or starting; " + lastError);
    }
    ReplicaStatus status = current.get().status();
    return "%s: %s, term %d, leader '%s', log from %d, committed %d, applied %d, members %s"
        .formatted(
            name(),
            status.role(),
            status.term(),
            status.leader(),
            status.logStartIndex(),
            status.committedIndex(),
            status.applied().index(),
            status.members().stream()
                .map(ReplicaStatus.MemberStatus::member)
                .map(each -> each.name() + (each.isLearner() ? " (learner)" : ""))
                .toList());
  }

  private static final class SimulatedDisk implements DiskProbe {
    volatile boolean isFull;

    @Override
    public void writeAndSync() {}

    @Override
    public long usableBytes() {
      return isFull ? 0 : Long.MAX_VALUE;
    }
  }
}
