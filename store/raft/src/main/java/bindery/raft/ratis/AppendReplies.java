package bindery.raft.ratis;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Holds a follower's acknowledgement of entries until they are fsynced. Ratis 3.3.0 replies too
 * early to a duplicate, and to entries that replace truncated ones (RATIS-2906).
 *
 * <p>Replies to heartbeats are never held. They have no match index, so they acknowledge nothing.
 * The other replies of a stream keep their order, and wait at most until the stream ends. The
 * leader's {@link AppendWindow} limits their number. Thread-safe.
 */
final class AppendReplies {
  // Ratis has no callback for its flush index. Only a held reply causes polling.
  private static final Executor NEXT_POLL =
      CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS, Runnable::run);

  /** An append that may truncate the log. Ratis replies to it after the truncation. */
  private record Truncation(long callId, long firstIndex, CompletableFuture<Void> replied) {}

  // Of all streams, because a leader resends entries on a new one.
  private final Queue<Truncation> truncations = new ConcurrentLinkedQueue<>();

  <Q, R> Call<Q, R> wrap(ServerCall<Q, R> call, RaftLog log) {
    return new Call<>(call, log, this);
  }

  private boolean isFsynced(long index, RaftLog log) {
    // Until the log writer reaches a truncation, the flush index counts the old entries.
    if (!truncations.isEmpty()) {
      // Installing a checkpoint discards the writer's queue, and then no reply follows.
      truncations.removeIf(
          each -> each.replied().isDone() || each.firstIndex() <= log.getSnapshotIndex());
    }
    return truncations.isEmpty() && index <= log.getFlushIndex();
  }

  /** Wraps one call. A gRPC call is not thread-safe, so the methods that send share a lock. */
  static final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final RaftLog log;
    private final AppendReplies replies;
    private final Queue<Truncation> unanswered = new ConcurrentLinkedQueue<>();

    @GuardedBy("this") private final Queue<R> held = new ArrayDeque<>();

    @GuardedBy("this") private boolean isClosed;

    private Call(ServerCall<Q, R> call, RaftLog log, AppendReplies replies) {
      super(call);
      this.log = log;
      this.replies = replies;
    }

    /**
     * Announces a request that overlaps the log, before Ratis gets it.
     *
     * @return completes when Ratis has replied to the request, or has closed the call
     */
    synchronized CompletableFuture<Void> expectTruncation(AppendEntriesRequestProto request) {
      if (isClosed) {
        return CompletableFuture.completedFuture(null);
      }
      Truncation truncation =
          new Truncation(
              request.getServerRequest().getCallId(),
              request.getEntries(0).getIndex(),
              new CompletableFuture<>());
      unanswered.add(truncation);
      replies.truncations.add(truncation);
      return truncation.replied();
    }

    @Override
    public void sendMessage(R message) {
      if (message instanceof AppendEntriesReplyProto reply && !reply.getIsHearbeat()) {
        Truncation oldest = unanswered.peek(); // Ratis replies in order
        if (oldest != null && oldest.callId() == reply.getServerReply().getCallId()) {
          unanswered.remove(oldest);
          oldest.replied().complete(null);
        }
        sendWhenFsynced(message);
      } else {
        sendNow(message);
      }
    }

    private synchronized void sendNow(R message) {
      if (!isClosed) {
        super.sendMessage(message);
      }
    }

    private synchronized void sendWhenFsynced(R reply) {
      held.add(reply);
      if (held.size() == 1) { // otherwise a poll is scheduled
        sendFsynced();
      }
    }

    private synchronized void sendFsynced() {
      if (isClosed || isCancelled()) {
        held.clear();
      }
      while (!held.isEmpty()) {
        AppendEntriesReplyProto reply = (AppendEntriesReplyProto) held.element();
        if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
            && !replies.isFsynced(reply.getMatchIndex(), log)) {
          NEXT_POLL.execute(this::sendFsynced);
          return;
        }
        super.sendMessage(held.remove());
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      try {
        closeOnce(status, trailers);
      } finally {
        unanswered.forEach(each -> each.replied().complete(null));
      }
    }

    private synchronized void closeOnce(Status status, Metadata trailers) {
      if (!isClosed) {
        isClosed = true;
        super.close(status, trailers);
      }
    }
  }
}
