package bindery.raft.member;

import bindery.peer.v1.HelloRequest;
import bindery.peer.v1.ReconfigureReply;
import bindery.peer.v1.ReconfigureReply.Outcome;
import bindery.peer.v1.ReconfigureRequest;
import bindery.raft.model.MemberChange;
import bindery.raft.model.ProposalException;
import bindery.raft.peer.MemberAdmission;
import bindery.raft.peer.PeerClient;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.RatisServer;
import bindery.util.NetworkErrors;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Routes membership changes to the current leader, and retries while there is none. Thread-safe and
 * non-blocking.
 */
public final class MemberChangeRouter {
  // The leader's own timeout, plus the round trip.
  private static final Duration CHANGE_TIMEOUT =
      Duration.ofMinutes(MemberChangeExecutor.CHANGE_MINUTES_MAX + 1);

  // Longer than an election takes.
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final RatisServer ratis;
  private final Peers peers;
  private final MemberAdmission admission;
  private final MemberChangeExecutor executor;

  public MemberChangeRouter(
      RatisServer ratis, Peers peers, MemberAdmission admission, MemberChangeExecutor executor) {
    this.ratis = ratis;
    this.peers = peers;
    this.admission = admission;
    this.executor = executor;
  }

  public CompletableFuture<Void> submit(MemberChange change) {
    ReconfigureRequest request = change.toRequest().setIdentity(admission.identity()).build();
    return attempt(request, System.nanoTime() + LEADER_TIMEOUT.toNanos())
        .thenCompose(MemberChangeRouter::toResult);
  }

  private CompletableFuture<ReconfigureReply> attempt(
      ReconfigureRequest request, long deadlineNanos) {
    return route(request)
        .thenCompose(
            reply ->
                reply.getOutcome() == Outcome.NOT_LEADER && System.nanoTime() - deadlineNanos < 0
                    ? afterDelay(() -> attempt(request, deadlineNanos))
                    : CompletableFuture.completedFuture(reply));
  }

  private static CompletableFuture<ReconfigureReply> afterDelay(
      Supplier<CompletableFuture<ReconfigureReply>> attempt) {
    return CompletableFuture.runAsync(
            () -> {},
            CompletableFuture.delayedExecutor(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS))
        .thenCompose(unused -> attempt.get());
  }

  private CompletableFuture<ReconfigureReply> route(ReconfigureRequest request) {
    if (ratis.isLeader()) {
      return executor.execute(request);
    }
    Optional<PeerClient> leader = ratis.leader().flatMap(peers::client);
    return leader.isEmpty()
        ? noLeader(
            "the cluster has no leader; check that a majority of the members is running and"
                + " connected")
        : send(request, leader.get());
  }

  // A leader that has just died is still known as the leader, and the outcome of a request to it
  // would be unknown. So it must answer a heartbeat first.
  private CompletableFuture<ReconfigureReply> send(ReconfigureRequest request, PeerClient leader) {
    HelloRequest heartbeat = HelloRequest.newBuilder().setIdentity(request.getIdentity()).build();
    return leader
        .heartbeat(heartbeat, HEARTBEAT_TIMEOUT)
        .handle((answer, failure) -> failure == null)
        .thenCompose(
            isAlive ->
                isAlive
                    ? leader
                        .reconfigure(request, CHANGE_TIMEOUT)
                        .handle(MemberChangeRouter::replyOrUnknown)
                    : noLeader(
                        "the leader does not respond, and no new leader has been elected yet"));
  }

  private static CompletableFuture<ReconfigureReply> noLeader(String reason) {
    return CompletableFuture.completedFuture(
        MemberChangeExecutor.reply(Outcome.NOT_LEADER, reason));
  }

  private static ReconfigureReply replyOrUnknown(ReconfigureReply reply, Throwable failure) {
    return failure == null
        ? reply
        : MemberChangeExecutor.reply(
            Outcome.UNKNOWN, "no reply from the leader: " + NetworkErrors.describe(failure));
  }

  private static CompletableFuture<Void> toResult(ReconfigureReply reply) {
    return switch (reply.getOutcome()) {
      case DONE -> CompletableFuture.completedFuture(null);
      case NOT_LEADER -> failed(ProposalException.Kind.NO_LEADER, reply);
      case REFUSED -> failed(ProposalException.Kind.REFUSED, reply);
      case UNKNOWN, OUTCOME_UNSPECIFIED, UNRECOGNIZED ->
          failed(ProposalException.Kind.INDETERMINATE, reply);
    };
  }

  private static CompletableFuture<Void> failed(
      ProposalException.Kind kind, ReconfigureReply reply) {
    return CompletableFuture.failedFuture(new ProposalException(kind, reply.getMessage()));
  }
}
