package bindery.raft.propose;

import bindery.base.BackgroundRunner;
import bindery.base.Timings;
import bindery.log.v1.Command;
import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeReply.Outcome;
import bindery.raft.model.FlowControlStatus;
import bindery.raft.model.Leadership;
import bindery.raft.model.ProposalPriority;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.CommandMessage;
import bindery.raft.ratis.LocalLogAppender;
import bindery.util.DaemonThreads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.ClientId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends proposals to the leader's log, and delays those of the feed and of jobs while the {@link
 * ProposalQuota} is exhausted. Read barriers and other small commands are never delayed.
 *
 * <p>At most {@value #WAITING_MAX} proposals wait. Owns the one thread that appends; all methods
 * but {@link #thread}, {@link #status} and {@link #close} must be called on it.
 */
public final class FlowControl implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FlowControl.class);

  /** More than the members of the largest cluster have in flight together. */
  static final int WAITING_MAX = 8 * ProposalDispatcher.IN_FLIGHT_MAX;

  // A step of a job is a few bytes long, but writes about as many rows as a full feed entry.
  private static final int JOB_STEP_BYTES = 96 << 10;

  private static final String TIMED_OUT = "the proposal has timed out";

  /**
   * A proposal that is to be appended.
   *
   * @param client together with {@code call} identifies the proposal, see {@link
   *     LocalLogAppender#append}
   * @param tryStart called just before the append; returns false if the proposer has given up
   */
  record Request(
      ClientId client,
      long call,
      CommandMessage message,
      ProposalPriority priority,
      BooleanSupplier tryStart) {}

  /** Appends to the leader's log; see {@link LocalLogAppender#append}. */
  interface Appender {
    CompletableFuture<ProposeReply> append(ClientId client, long call, CommandMessage message);
  }

  private record Waiting(
      Request request, long bytes, long sinceNanos, CompletableFuture<ProposeReply> reply) {}

  private final Appender log;
  private final Leadership leadership;
  private final LongSupplier appliedIndex;
  private final Duration waitMax;
  private final BackgroundRunner timer;
  private final ExecutorService thread;
  private final BiConsumer<ProposalQuota, Runnable> poller;
  private final LongSupplier nanos;
  private final ProposalQueue<Waiting> queue = new ProposalQueue<>();
  private final Timings delays = new Timings();
  private @Nullable ProposalQuota quota; // null until a leader gets its first proposal
  private boolean isTimerSet;

  private volatile int waiting;
  private volatile Set<String> slowFollowers = Set.of();

  /**
   * Creates the flow control of a server.
   *
   * @param waitMax a proposal that has waited this long fails as overloaded
   * @param timer owned by the caller; its tasks only pass work to the thread that appends
   */
  public static FlowControl create(
      LocalLogAppender log,
      Leadership leadership,
      Peers peers,
      PeerHeartbeats heartbeats,
      LongSupplier appliedIndex,
      Duration waitMax,
      BackgroundRunner timer) {
    ExecutorService thread =
        Executors.newSingleThreadExecutor(new DaemonThreads("raft-propose-" + peers.self()));
    FollowerPoller poller = new FollowerPoller(peers, heartbeats, thread);
    return new FlowControl(
        log::append,
        leadership,
        poller::poll,
        appliedIndex,
        waitMax,
        timer,
        thread,
        System::nanoTime);
  }

  FlowControl(
      Appender log,
      Leadership leadership,
      BiConsumer<ProposalQuota, Runnable> poller,
      LongSupplier appliedIndex,
      Duration waitMax,
      BackgroundRunner timer,
      ExecutorService thread,
      LongSupplier nanos) {
    this.log = log;
    this.leadership = leadership;
    this.appliedIndex = appliedIndex;
    this.waitMax = waitMax;
    this.timer = timer;
    this.thread = thread;
    this.poller = poller;
    this.nanos = nanos;
    // Without a feed nothing else would notice that a slow follower has caught up.
    Duration period = ProposalQuota.PERIOD;
    timer.repeat("slow-followers", period, period, () -> thread.execute(this::logSlowFollowers));
  }

  /** Returns the thread that appends. It rejects tasks after close. */
  Executor thread() {
    return thread;
  }

  /** Appends now, or when the quota allows. The future never fails. */
  CompletableFuture<ProposeReply> append(Request request) {
    long bytes = costBytes(request.message().command());
    if (bytes == 0) {
      return request.tryStart().getAsBoolean()
          ? log.append(request.client(), request.call(), request.message())
          : CompletableFuture.completedFuture(
              LocalLogAppender.notAppended(request.call(), Outcome.NOT_TAKEN, TIMED_OUT));
    }
    Waiting proposal = new Waiting(request, bytes, nanos.getAsLong(), new CompletableFuture<>());
    if (queue.size() < WAITING_MAX) {
      queue.add(proposal, request.priority());
      admit();
    } else {
      reject(
          proposal,
          Outcome.OVERLOADED,
          WAITING_MAX + " proposals are already waiting at the leader; retry later");
    }
    return proposal.reply();
  }

  private static long costBytes(Command command) {
    return switch (command.getKindCase()) {
      case APPLY -> command.getSerializedSize();
      case STEP, PUT_LINK, DELETE_LINK, CHANGE_LINKS -> JOB_STEP_BYTES;
      default -> 0;
    };
  }

  /** Forgets the quota, since another leader may have added entries that it has not seen. */
  void leaderChanged() {
    quota = null;
    slowFollowers = Set.of();
    admit();
  }

  private void admit() {
    if (leadership.isLeader()) {
      admitAsLeader();
    } else {
      rejectAll("this member is not the leader");
    }
    waiting = queue.size();
    if (queue.size() > 0 && !isTimerSet) {
      setTimer();
    }
  }

  private void admitAsLeader() {
    ProposalQuota current = quota;
    if (current == null) {
      current = new ProposalQuota(appliedIndex.getAsLong(), nanos.getAsLong());
      quota = current;
    }
    long expiredNanos = nanos.getAsLong() - waitMax.toNanos();
    for (Waiting expired : queue.removeWhile(oldest -> oldest.sinceNanos() - expiredNanos < 0)) {
      reject(
          expired,
          Outcome.OVERLOADED,
          "the members do not apply updates fast enough, so the leader delayed this one for "
              + waitMax.toMillis()
              + " ms; send it again, and check the apply lag in bindery status");
    }
    boolean hasWork = queue.size() > 0;
    while (queue.size() > 0 && current.hasCapacity(nanos.getAsLong())) {
      Waiting next = queue.next();
      if (next.request().tryStart().getAsBoolean()) {
        appendNow(next, current);
      } else {
        reject(next, Outcome.NOT_TAKEN, TIMED_OUT);
      }
    }
    if (hasWork) {
      poller.accept(current, this::admit);
    }
  }

  private void appendNow(Waiting proposal, ProposalQuota from) {
    long now = nanos.getAsLong();
    delays.add(now - proposal.sinceNanos());
    from.acquire(proposal.bytes(), now);
    Request request = proposal.request();
    var unused =
        log.append(request.client(), request.call(), request.message())
            .thenAccept(
                reply -> {
                  long index = appliedIndex.getAsLong(); // before further entries are applied
                  proposal.reply().complete(reply);
                  thread.execute(() -> completed(proposal, from, reply.getOutcome(), index));
                });
  }

  private void completed(Waiting proposal, ProposalQuota from, Outcome outcome, long index) {
    if (outcome == Outcome.APPLIED) {
      from.applied(proposal.bytes(), index, nanos.getAsLong());
    } else {
      from.release(proposal.bytes(), nanos.getAsLong());
    }
    admit();
  }

  private void rejectAll(String reason) {
    queue.removeWhile(all -> true).forEach(proposal -> reject(proposal, Outcome.NOT_TAKEN, reason));
  }

  private static void reject(Waiting proposal, Outcome outcome, String reason) {
    proposal
        .reply()
        .complete(LocalLogAppender.notAppended(proposal.request().call(), outcome, reason));
  }

  private void setTimer() {
    Runnable retry =
        () -> {
          isTimerSet = false;
          admit();
        };
    try {
      // Use half the poll interval. With the full interval, a timer that fires just before a poll
      // is due would delay that poll by another interval.
      var unused =
          timer.schedule(
              "proposal-admission",
              FollowerPoller.INTERVAL.dividedBy(2),
              () -> thread.execute(retry));
      isTimerSet = true;
    } catch (RejectedExecutionException e) {
      rejectAll("this member is stopping");
    }
  }

  private void logSlowFollowers() {
    ProposalQuota current = quota;
    Set<String> slow = current == null ? Set.of() : current.tooSlow(nanos.getAsLong());
    for (String name : slow) {
      if (!slowFollowers.contains(name)) {
        LOG.warn(
            "event=follower_too_slow member={} applies updates at less than a third of the"
                + " cluster's speed; the feed no longer waits for it, so it falls behind and"
                + " becomes unready. Check its CPU, disk and network",
            name);
      }
    }
    slowFollowers = slow;
  }

  /** Returns the current state. Thread-safe. */
  FlowControlStatus status() {
    return new FlowControlStatus(waiting, delays, slowFollowers);
  }

  /** Stops taking proposals. Those that wait are returned to their proposers. */
  @Override
  public void close() {
    if (!thread.isShutdown()) {
      thread.execute(() -> rejectAll("this member is stopping"));
    }
    thread.shutdown();
  }
}
