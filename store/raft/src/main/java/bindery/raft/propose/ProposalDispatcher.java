package bindery.raft.propose;

import bindery.base.BackgroundRunner;
import bindery.base.Timings;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeRequest;
import bindery.raft.model.FlowControlStatus;
import bindery.raft.model.Leadership;
import bindery.raft.model.ProposalException;
import bindery.raft.model.ProposalPriority;
import bindery.raft.peer.PeerClient;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.CommandMessage;
import bindery.raft.ratis.LocalLogAppender;
import bindery.util.Backoff;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Submits this node's commands to the current Raft leader, and retries them across leader changes
 * until they time out.
 *
 * <p>One thread dispatches proposals in order. New proposals queue behind those that wait for a
 * leader, so order is mostly preserved, but a single failed attempt is overtaken. Every attempt
 * carries the same client id and call number, by which the leader detects duplicates. At the
 * leader, {@link FlowControl} may delay a proposal, and lets live ones overtake bulk ones. The
 * leader of a new cluster holds all proposals until the {@link BootstrapGate} opens.
 */
public final class ProposalDispatcher implements AutoCloseable {
  /** The in-flight limit of a node; at most 16 MiB of commands. */
  public static final int IN_FLIGHT_MAX = 64;

  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration PAUSE_MIN = Duration.ofMillis(20);
  private static final Duration PAUSE_MAX = Duration.ofMillis(500);

  private final FlowControl flowControl;
  private final Leadership leadership;
  private final Peers peers;
  private final BackgroundRunner timer;
  private final Executor callbackExecutor;
  private final Duration timeout;
  private final CommandLimits limits;
  private final BootstrapGate bootstrap;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);
  private final Set<Proposal> pending = ConcurrentHashMap.newKeySet();
  private final Executor commandThread;
  private final Timings commits = new Timings();
  private final LongAdder failed = new LongAdder();
  private volatile boolean closed;

  // Confined to the command thread.
  private final TreeMap<Long, Proposal> waiting = new TreeMap<>();
  private @Nullable ProposalStream stream;
  private boolean isRetryScheduled;

  // Grows with each retry. A success or a new leader resets it; a lost reset only delays one retry.
  private volatile Duration pause = PAUSE_MIN;

  /**
   * Creates a proposer.
   *
   * @param flowControl appends proposals while this node leads; closed by this object
   * @param timer runs only non-blocking tasks
   * @param callbackExecutor completes the callers' futures
   * @param timeout how long a proposal is retried
   */
  public ProposalDispatcher(
      FlowControl flowControl,
      Leadership leadership,
      Peers peers,
      BackgroundRunner timer,
      Executor callbackExecutor,
      Duration timeout,
      CommandLimits limits,
      BootstrapGate bootstrap) {
    this.flowControl = flowControl;
    this.leadership = leadership;
    this.peers = peers;
    this.timer = timer;
    this.callbackExecutor = callbackExecutor;
    this.timeout = timeout;
    this.limits = limits;
    this.bootstrap = bootstrap;
    this.commandThread = flowControl.thread();
  }

  public CompletableFuture<Result> propose(Command command) {
    return propose(command, ProposalPriority.LIVE);
  }

  public CompletableFuture<Result> propose(Command command, ProposalPriority priority) {
    byte[] encoded = command.toByteArray();
    Optional<String> error = limits.check(command, encoded.length);
    if (error.isPresent()) {
      return CompletableFuture.failedFuture(
          new ProposalException(ProposalException.Kind.REFUSED, error.get()));
    }
    if (!inFlight.tryAcquire()) {
      return CompletableFuture.failedFuture(
          new ProposalException(
              ProposalException.Kind.OVERLOADED,
              "more than " + IN_FLIGHT_MAX + " proposals are in flight at this node; retry later"));
    }
    return start(new Proposal(calls.incrementAndGet(), true, priority, command, encoded), timeout);
  }

  /** Proposes one of the replica's internal commands, which is exempt from the in-flight limit. */
  public CompletableFuture<Result> proposeInternal(Command command, Duration timeout) {
    return start(
        new Proposal(
            calls.incrementAndGet(), false, ProposalPriority.LIVE, command, command.toByteArray()),
        timeout);
  }

  public FlowControlStatus flowControl() {
    return flowControl.status();
  }

  /** Returns the times from proposing until the result arrived here. */
  public Timings commits() {
    return commits;
  }

  /** Returns the number of proposals that failed or whose outcome is unknown. */
  public long failed() {
    return failed.sum();
  }

  private CompletableFuture<Result> start(Proposal proposal, Duration timeout) {
    pending.add(proposal);
    try {
      proposal.setTimeoutTask(
          timer.schedule("proposal-timeout", timeout, () -> expire(proposal, timeout)));
      commandThread.execute(() -> dispatch(proposal));
    } catch (RejectedExecutionException e) {
      fail(proposal, stopping());
    }
    if (closed) {
      failAll();
    }
    return proposal.result();
  }

  private static ProposalException stopping() {
    return new ProposalException(ProposalException.Kind.STOPPING, "this node is stopping");
  }

  private void expire(Proposal proposal, Duration timeout) {
    fail(proposal, ProposalException.timedOut(proposal.withdraw(), timeout));
  }

  private void fail(Proposal proposal, ProposalException failure) {
    finish(
        proposal,
        () -> {
          failed.increment();
          proposal.result().completeExceptionally(failure);
        });
  }

  // Frees the slot first, since the caller may propose again from its callback.
  private void finish(Proposal proposal, Runnable completion) {
    if (!pending.remove(proposal)) {
      return;
    }
    proposal.cancelTimeout();
    if (proposal.countsTowardLimit()) {
      inFlight.release();
    }
    try {
      callbackExecutor.execute(completion);
    } catch (RejectedExecutionException e) {
      completion.run();
    }
  }

  private void dispatch(Proposal proposal) {
    if (waiting.isEmpty()) {
      attempt(proposal);
    } else {
      waiting.put(proposal.call(), proposal);
    }
  }

  private void attempt(Proposal proposal) {
    if (!pending.contains(proposal)) {
      return;
    }
    if (leadership.isLeader()) {
      var unused =
          append(
                  new FlowControl.Request(
                      client,
                      proposal.call(),
                      proposal.message(),
                      proposal.priority(),
                      proposal::tryStartAttempt))
              .thenAccept(reply -> onReply(proposal, reply));
      return;
    }
    ProposalStream leaderStream = leadership.leader().map(this::streamTo).orElse(null);
    if (leaderStream == null || !leaderStream.send(proposal)) {
      defer(proposal);
    }
  }

  /** Appends a proposal of any member to the leader's log, or returns it for a retry. */
  private CompletableFuture<ProposeReply> append(FlowControl.Request request) {
    return bootstrap.admits(request.message().command())
        ? flowControl.append(request)
        : CompletableFuture.completedFuture(
            LocalLogAppender.notAppended(
                request.call(),
                ProposeReply.Outcome.NOT_TAKEN,
                "the new cluster is not bootstrapped yet"));
  }

  private @Nullable ProposalStream streamTo(String leader) {
    ProposalStream current = stream;
    if (current != null && !current.isClosed() && current.leader().equals(leader)) {
      return current;
    }
    if (current != null) {
      current.abandon();
    }
    Optional<PeerClient> peer = peers.client(leader);
    if (peer.isEmpty()) {
      stream = null;
      return null;
    }
    ProposalStream newStream =
        new ProposalStream(
            leader,
            ByteString.copyFrom(client.toByteString().asReadOnlyByteBuffer()),
            this::onReply,
            this::retryNow);
    stream = newStream;
    peer.get().propose(newStream);
    return newStream;
  }

  private void onReply(Proposal proposal, ProposeReply reply) {
    switch (reply.getOutcome()) {
      case APPLIED -> applied(proposal, reply);
      case UNKNOWN, OUTCOME_UNSPECIFIED, UNRECOGNIZED -> {
        proposal.attemptEnded(true);
        deferLater(proposal);
      }
      case NOT_TAKEN -> {
        proposal.attemptEnded(false);
        deferLater(proposal);
      }
      case OVERLOADED -> refuse(proposal, ProposalException.Kind.OVERLOADED, reply);
      case REFUSED -> refuse(proposal, ProposalException.Kind.REFUSED, reply);
    }
  }

  private void applied(Proposal proposal, ProposeReply reply) {
    pause = PAUSE_MIN;
    try {
      Result result = Result.parseFrom(reply.getResult());
      commits.add(proposal.ageNanos());
      finish(proposal, () -> proposal.result().complete(result));
    } catch (InvalidProtocolBufferException e) {
      fail(
          proposal,
          new ProposalException(
              ProposalException.Kind.INDETERMINATE,
              "the write was applied, but this version of Bindery cannot parse its result",
              e));
    }
  }

  // Refusing a later attempt does not undo what an earlier attempt may have logged.
  private void refuse(Proposal proposal, ProposalException.Kind kind, ProposeReply reply) {
    proposal.attemptEnded(false);
    fail(
        proposal,
        new ProposalException(
            proposal.withdraw() ? ProposalException.Kind.INDETERMINATE : kind, reply.getMessage()));
  }

  private void deferLater(Proposal proposal) {
    runOnCommandThread(() -> defer(proposal));
  }

  private void runOnCommandThread(Runnable task) {
    try {
      commandThread.execute(task);
    } catch (RejectedExecutionException e) {
      failAll();
    }
  }

  private void defer(Proposal proposal) {
    waiting.put(proposal.call(), proposal);
    if (!isRetryScheduled) {
      isRetryScheduled = true;
      try {
        var unused =
            timer.schedule(
                "proposal-retry", pause, () -> runOnCommandThread(this::retryAfterBackoff));
        pause = Backoff.longer(pause, PAUSE_MAX);
      } catch (RejectedExecutionException e) {
        failAll();
      }
    }
  }

  private void retryAfterBackoff() {
    isRetryScheduled = false;
    retry();
  }

  private void retry() {
    List<Proposal> proposals = List.copyOf(waiting.values());
    waiting.clear();
    proposals.forEach(this::attempt);
  }

  /** Retries the waiting proposals immediately, after a change of the connection. */
  void retryNow() {
    runOnCommandThread(this::retry);
  }

  /**
   * Retries the waiting proposals and those sent to the former leader. A host that lost power would
   * not break the stream before they time out.
   */
  public void leaderChanged() {
    runOnCommandThread(
        () -> {
          flowControl.leaderChanged();
          pause = PAUSE_MIN;
          ProposalStream current = stream;
          boolean isLeaderChanged =
              current != null
                  && (leadership.isLeader()
                      || leadership
                          .leader()
                          .filter(name -> !name.equals(current.leader()))
                          .isPresent());
          if (current != null && isLeaderChanged) {
            stream = null;
            current.abandon();
          }
          retry();
        });
  }

  /** Appends another member's proposal. {@code onReply} may be called on any thread. */
  public void appendForwarded(
      ProposeRequest request, Command command, Consumer<ProposeReply> onReply) {
    Optional<String> error = limits.checkRules(command);
    if (error.isPresent()) {
      onReply.accept(
          LocalLogAppender.notAppended(
              request.getCall(), ProposeReply.Outcome.REFUSED, error.get()));
      return;
    }
    Supplier<CompletableFuture<ProposeReply>> append =
        () ->
            append(
                new FlowControl.Request(
                    ClientId.valueOf(
                        UnsafeByteOperations.unsafeWrap(request.getClient().toByteArray())),
                    request.getCall(),
                    new CommandMessage(command, request.getCommand().toByteArray()),
                    request.getBulk() ? ProposalPriority.BULK : ProposalPriority.LIVE,
                    () -> true));
    try {
      commandThread.execute(
          () -> {
            if (leadership.isLeader()) {
              var unused = append.get().thenAccept(onReply);
            } else {
              onReply.accept(
                  LocalLogAppender.notAppended(
                      request.getCall(),
                      ProposeReply.Outcome.NOT_TAKEN,
                      "this member is not the leader"));
            }
          });
    } catch (RejectedExecutionException e) {
      onReply.accept(
          LocalLogAppender.notAppended(
              request.getCall(), ProposeReply.Outcome.NOT_TAKEN, "this member is stopping"));
    }
  }

  private void failAll() {
    for (Proposal proposal : pending) {
      fail(
          proposal,
          proposal.withdraw()
              ? new ProposalException(
                  ProposalException.Kind.INDETERMINATE,
                  "this node is stopping; the write may still be committed")
              : stopping());
    }
  }

  @Override
  public void close() {
    closed = true;
    flowControl.close();
    failAll();
  }
}
