package bindery.feed;

import bindery.raft.model.ProposalPriority;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Limits the unacknowledged bytes that all feed streams hold together. A stream checks before it
 * reads a message, whose size is not known yet, so each stream can exceed the limit by one message.
 * The last quarter is reserved for live updates, so that resyncs cannot starve them.
 */
final class ByteBudget {
  private final long bytesMax;

  @GuardedBy("this") private long bytes;

  // At most one callback per stream: it retries only after being called.
  @GuardedBy("this") private final Deque<Runnable> waitingLive = new ArrayDeque<>();

  @GuardedBy("this") private final Deque<Runnable> waitingBulk = new ArrayDeque<>();

  ByteBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * Returns true if another message may be read now. Otherwise the thread that frees capacity calls
   * {@code onCapacity} once, to retry.
   */
  synchronized boolean tryAdmit(ProposalPriority priority, Runnable onCapacity) {
    if (hasCapacity(priority)) {
      return true;
    }
    waiting(priority).add(onCapacity);
    return false;
  }

  @GuardedBy("this") private boolean hasCapacity(ProposalPriority priority) {
    return bytes < (priority == ProposalPriority.LIVE ? bytesMax : bytesMax - bytesMax / 4);
  }

  @GuardedBy("this") private Deque<Runnable> waiting(ProposalPriority priority) {
    return priority == ProposalPriority.LIVE ? waitingLive : waitingBulk;
  }

  synchronized void acquire(long count) {
    bytes += count;
  }

  void release(long count) {
    List<Runnable> woken = new ArrayList<>();
    synchronized (this) {
      bytes -= count;
      for (ProposalPriority priority : ProposalPriority.values()) {
        Deque<Runnable> waiting = waiting(priority);
        // Wake one waiter per release, to avoid a thundering herd; the last release wakes all.
        while (hasCapacity(priority) && !waiting.isEmpty() && (bytes == 0 || woken.isEmpty())) {
          woken.add(waiting.remove());
        }
      }
    }
    woken.forEach(Runnable::run);
  }

  synchronized long bytes() {
    return bytes;
  }
}
