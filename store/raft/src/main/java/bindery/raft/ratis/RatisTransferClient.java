package bindery.raft.ratis;

import bindery.base.FutureFailure;
import bindery.util.NetworkErrors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends leadership transfer requests to the local Ratis server, and works around its timeout
 * handling. Thread-safe.
 */
public final class RatisTransferClient {
  private static final Logger LOG = LoggerFactory.getLogger(RatisTransferClient.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  // With these results Ratis has ended the transfer. They appear only in its error message.
  private static final List<String> ENDED_RESULTS = List.of("TIMED_OUT", "DIFFERENT_LEADER");

  private final RatisServer ratis;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();

  public RatisTransferClient(RatisServer ratis) {
    this.ratis = ratis;
  }

  /**
   * Transfers leadership. No entry is appended until the transfer ends.
   *
   * <p>When a request's timer fires, Ratis fails whichever request is running, even if the timer
   * belongs to an earlier one. A request that times out early is therefore retried. So is one whose
   * successor loses the election to this node.
   *
   * @param timeout after this time the transfer fails and this node remains the leader
   * @return the new leader
   */
  public CompletableFuture<String> transferTo(String successor, Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    return submit(RaftPeerId.valueOf(successor), timeout)
        .thenApply(reply -> successor)
        .exceptionallyCompose(
            failure -> {
              if (remaining(deadlineNanos).toMillis() <= 0) {
                return CompletableFuture.failedFuture(failure);
              }
              Throwable cause = FutureFailure.cause(failure);
              if (leavesNothingPending(cause)) {
                return retryOrAwait(successor, deadlineNanos, cause);
              }
              // After any other failure Ratis considers the transfer pending and rejects all
              // writes, until it loses leadership.
              stepDown(timeout);
              return CompletableFuture.failedFuture(failure);
            });
  }

  private static boolean leavesNothingPending(Throwable failure) {
    return failure instanceof NotLeaderException
        || failure instanceof LeaderNotReadyException
        || ENDED_RESULTS.stream().anyMatch(String.valueOf(failure.getMessage())::contains);
  }

  // The successor may already have been asked to start an election. The first check waits too,
  // because Ratis reports a result in the middle of a change of its role.
  private CompletableFuture<String> retryOrAwait(
      String successor, long deadlineNanos, Throwable failure) {
    Executor later =
        CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    return CompletableFuture.supplyAsync(ratis::leader, later)
        .thenCompose(
            leader -> {
              if (leader.filter(successor::equals).isPresent()) {
                return CompletableFuture.completedFuture(successor);
              }
              Duration remaining = remaining(deadlineNanos);
              boolean hasOtherWon =
                  leader
                      .filter(name -> !name.equals(ratis.server().getId().toString()))
                      .isPresent();
              if (hasOtherWon || remaining.toMillis() <= 0) {
                return CompletableFuture.failedFuture(failure);
              }
              return ratis.isLeader()
                  ? transferTo(successor, remaining)
                  : retryOrAwait(successor, deadlineNanos, failure);
            });
  }

  private static Duration remaining(long deadlineNanos) {
    return Duration.ofNanos(deadlineNanos - System.nanoTime());
  }

  private void stepDown(Duration timeout) {
    if (ratis.isLeader()) {
      var unused =
          submit(null, timeout)
              .whenComplete(
                  (reply, failure) ->
                      LOG.warn(
                          "event=leader_steps_down a leadership transfer failed"
                              + " immediately; this node steps down to force an election{};"
                              + " writes resume within seconds, and no action is needed",
                          failure == null ? "" : ": " + NetworkErrors.describe(failure)));
    }
  }

  private CompletableFuture<RaftClientReply> submit(
      @Nullable RaftPeerId successor, Duration timeout) {
    return RatisServer.submit(
        () ->
            ratis
                .server()
                .transferLeadershipAsync(
                    new TransferLeadershipRequest(
                        client,
                        ratis.server().getId(),
                        ratis.group(),
                        calls.incrementAndGet(),
                        successor,
                        timeout.toMillis())));
  }
}
