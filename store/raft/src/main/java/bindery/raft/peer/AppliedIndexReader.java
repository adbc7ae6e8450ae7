package bindery.raft.peer;

import bindery.base.TimeoutQueue;
import bindery.model.FutureFailure;
import bindery.peer.v1.Identity;
import bindery.peer.v1.Progress;
import bindery.peer.v1.ReadIndexReply;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Asks a follower for its applied index, which Raft's own replies do not carry.
 *
 * <p>It sends a read index request. A peer heartbeat costs several times as much, so one follows
 * only if the reply has no index, as with members of version 0.8.0 and older.
 *
 * <p>Thread-safe, and never blocks.
 */
public final class AppliedIndexReader {
  private final Identity self;
  private final Peers peers;
  private final PeerHeartbeats heartbeats;
  private final TimeoutQueue timeouts;

  /**
   * Creates the reader.
   *
   * @param timeout limits the wait for each of the two replies
   */
  public AppliedIndexReader(
      Identity self, Peers peers, PeerHeartbeats heartbeats, Duration timeout) {
    this.self = self;
    this.peers = peers;
    this.heartbeats = heartbeats;
    timeouts = new TimeoutQueue(timeout);
  }

  /**
   * Returns the index, or empty if the member does not answer in time or accepts no entries. The
   * future never fails, and completes on a network thread.
   */
  public CompletableFuture<OptionalLong> read(String member) {
    return peers
        .client(member)
        .map(client -> client.poll(ReadIndexService.request(self, member), timeouts))
        .map(reply -> orHeartbeat(reply, () -> readHeartbeat(member)))
        .orElseGet(() -> CompletableFuture.completedFuture(OptionalLong.empty()));
  }

  static CompletableFuture<OptionalLong> orHeartbeat(
      CompletableFuture<ReadIndexReply> pending,
      Supplier<CompletableFuture<OptionalLong>> heartbeat) {
    // After a timeout, a second one would make the feed wait twice as long for a frozen member.
    return pending
        .exceptionallyCompose(
            failure ->
                FutureFailure.cause(failure) instanceof TimeoutException
                    ? CompletableFuture.failedFuture(failure)
                    : CompletableFuture.completedFuture(ReadIndexReply.getDefaultInstance()))
        .thenCompose(
            reply ->
                reply.hasAppliedIndex()
                    ? CompletableFuture.completedFuture(OptionalLong.of(reply.getAppliedIndex()))
                    : heartbeat.get())
        .exceptionally(timeout -> OptionalLong.empty());
  }

  private CompletableFuture<OptionalLong> readHeartbeat(String member) {
    return heartbeats
        .poll(List.of(member), timeouts.timeout())
        .thenApply(
            replies -> {
              PeerHeartbeats.Reply reply = replies.get(member);
              return reply != null && acceptsEntries(reply.progress())
                  ? OptionalLong.of(reply.progress().getAppliedIndex())
                  : OptionalLong.empty();
            });
  }

  private static boolean acceptsEntries(Progress progress) {
    return progress.getCommittedIndex() >= 0 && !progress.getCatchingUp();
  }
}
