package bindery.raft.ratis;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;

/**
 * Tracks the append requests that one follower has not answered, and decides when the leader may
 * send another. Heartbeats do not count. Thread-safe.
 *
 * <p>Ratis forgets its pending requests at each rejection, and resends the log from there. The
 * requests that are still under way are then rejected too, and each of them causes more duplicates.
 * So after a rejection, this window waits for all replies, and then allows one request at a time
 * until the follower accepts one.
 */
final class AppendWindow {
  static final int REQUESTS_MAX = 8;

  /**
   * If a full window has arrived and no reply comes, either the follower's disk is slow or the
   * connection is broken. One more request after this time shows which.
   */
  static final Duration EXTRA_REQUEST_AFTER = Duration.ofSeconds(5);

  private static final long NONE = -1;

  private final LongSupplier nanoTime;
  private final Deque<Long> unansweredCalls = new ArrayDeque<>();
  private boolean isProbing = true;
  private long lastSendNanos;
  private long dueIndex = NONE; // the newest entry that is on its way to the follower
  private long followerNextIndex; // from its last heartbeat reply; includes unsynced entries
  private long deliveries;

  AppendWindow(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  synchronized boolean hasRoom() {
    return unansweredCalls.size() < (isProbing ? 1 : REQUESTS_MAX)
        || (!hasUndeliveredEntries()
            && nanoTime.getAsLong() - lastSendNanos > EXTRA_REQUEST_AFTER.toNanos());
  }

  synchronized boolean isEmpty() {
    return unansweredCalls.isEmpty();
  }

  /** Returns whether entries are on their way that the follower does not have yet. */
  synchronized boolean hasUndeliveredEntries() {
    return followerNextIndex <= dueIndex;
  }

  /** Returns a counter that grows whenever a request turns out to have reached the follower. */
  synchronized long deliveries() {
    return deliveries;
  }

  synchronized void onSent(long callId, long lastIndex) {
    unansweredCalls.add(callId);
    lastSendNanos = nanoTime.getAsLong();
    dueIndex = lastIndex;
  }

  /** Records that an entry waits for the connection to accept more data. */
  synchronized void onBlocked(long index) {
    dueIndex = index;
  }

  /** Records that the follower gets no entries until it has fetched a checkpoint. */
  synchronized void onCheckpointNeeded() {
    dueIndex = NONE;
  }

  /** Forgets the requests of a stream that has failed. Their entries remain undelivered. */
  synchronized void onStreamReplaced() {
    unansweredCalls.clear();
    isProbing = true;
  }

  synchronized void onReply(AppendEntriesReplyProto reply) {
    boolean isAccepted = reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
    isProbing |= !isAccepted;
    if (reply.getIsHearbeat()) {
      if (reply.getNextIndex() > followerNextIndex) {
        deliveries++;
      }
      followerNextIndex = reply.getNextIndex();
      return;
    }
    deliveries++;
    // A follower replies in order.
    unansweredCalls.removeIf(call -> call <= reply.getServerReply().getCallId());
    if (unansweredCalls.isEmpty()) {
      isProbing = !isAccepted;
      dueIndex = NONE;
    }
  }
}
