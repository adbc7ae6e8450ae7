package bindery.feed;

import bindery.raft.ProposalPriority;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Octets that all streams together may hold. A stream asks before it lets another message in; since
 * a message's size is known only then, the bound is passed by at most one message for each stream.
 * The last quarter is reserved for live updates, so that many resyncs cannot keep them out.
 */
final class ByteBudget {
  private final long bytesMax;

  @GuardedBy("this") private long bytes;

  // Each stream at most once: it asks again only after it was called.
  @GuardedBy("this") private final Deque<Runnable> waitingLive = new ArrayDeque<>();

  @GuardedBy("this") private final Deque<Runnable> waitingBulk = new ArrayDeque<>();

  ByteBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /**
   * Whether another message may be let in now. If not, {@code whenRoom} is called once, by the
   * thread that makes room, to ask again.
   */
  synchronized boolean admits(ProposalPriority priority, Runnable whenRoom) {
    if (hasRoom(priority)) {
      return true;
    }
    waiting(priority).add(whenRoom);
    return false;
  }

  @GuardedBy("this") private boolean hasRoom(ProposalPriority priority) {
    return bytes < (priority == ProposalPriority.LIVE ? bytesMax : bytesMax - bytesMax / 4);
  }

  @GuardedBy("this") private Deque<Runnable> waiting(ProposalPriority priority) {
    return priority == ProposalPriority.LIVE ? waitingLive : waitingBulk;
  }

  /** Counts octets that are held from now on. */
  synchronized void take(long taken) {
    bytes += taken;
  }

  /** Counts octets that are no longer held. */
  void give(long given) {
    List<Runnable> woken = new ArrayList<>();
    synchronized (this) {
      bytes -= given;
      for (ProposalPriority priority : ProposalPriority.values()) {
        Deque<Runnable> waiting = waiting(priority);
        // One for each that leaves, so that a crowd does not rush in; the last wakes all.
        while (hasRoom(priority) && !waiting.isEmpty() && (bytes == 0 || woken.isEmpty())) {
          woken.add(waiting.remove());
        }
      }
    }
    woken.forEach(Runnable::run);
  }

  /** What is held now. */
  synchronized long bytes() {
    return bytes;
  }
}
