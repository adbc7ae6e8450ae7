package bindery.feed;

import bindery.raft.model.ProposalPriority;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds log entries round-robin from the feed sessions whose next segment has one priority.
 * Guarded by its {@link ProposalBatcher}.
 */
final class SegmentScheduler {
  private final ProposalPriority priority;
  private final LongSupplier nanoClock;

  // Sessions that may have a segment to propose, in turn order.
  private final LinkedHashSet<SessionQueue> ready = new LinkedHashSet<>();
  private long waitingBytes;
  private int inFlight;

  private long expectedSessions; // the next entry lingers for this many
  private long lingerUntilNanos;

  SegmentScheduler(ProposalPriority priority, LongSupplier nanoClock) {
    this.priority = priority;
    this.nanoClock = nanoClock;
    lingerUntilNanos = nanoClock.getAsLong();
  }

  void addWaiting(BatchSegment segment) {
    waitingBytes += segment.bytes();
  }

  void removeWaiting(BatchSegment segment) {
    waitingBytes -= segment.bytes();
  }

  long waitingBytes() {
    return waitingBytes;
  }

  /** Schedules the session if its next segment has this priority. */
  void offer(SessionQueue queue) {
    if (peek(queue) != null) {
      ready.add(queue);
    }
  }

  void remove(SessionQueue queue) {
    ready.remove(queue);
  }

  private @Nullable BatchSegment peek(SessionQueue queue) {
    BatchSegment segment = queue.peek();
    return segment != null && segment.priority() == priority ? segment : null;
  }

  /** Returns the next entry to propose, and counts it as in flight; null if none is due. */
  @Nullable ProposedEntry next() {
    boolean isDue =
        waitingBytes >= ProposalBatcher.ENTRY_BYTES_MIN || (inFlight == 0 && !isLingering());
    ProposedEntry entry = isDue && inFlight < ProposalBatcher.IN_FLIGHT_MAX ? assemble() : null;
    if (entry != null) {
      inFlight++;
    }
    return entry;
  }

  private boolean isLingering() {
    return ready.size() < expectedSessions && nanoClock.getAsLong() - lingerUntilNanos < 0;
  }

  private @Nullable ProposedEntry assemble() {
    ProposedEntry.Builder entry = new ProposedEntry.Builder();
    long now = nanoClock.getAsLong();
    int share = ProposalBatcher.ENTRY_BYTES_TARGET / Math.max(1, ready.size());
    boolean full = false;
    while (!full && !ready.isEmpty()) {
      SessionQueue queue = ready.iterator().next();
      int takenBytes = 0;
      BatchSegment segment = peek(queue);
      while (segment != null && (takenBytes == 0 || takenBytes < share)) {
        full = entry.bytes() >= ProposalBatcher.ENTRY_BYTES_TARGET || !entry.fits(queue, segment);
        if (full) {
          break;
        }
        queue.markProposed(segment, now);
        entry.add(queue, segment);
        removeWaiting(segment);
        takenBytes += segment.bytes();
        segment = peek(queue);
      }
      if (segment == null) {
        ready.remove(queue);
      } else if (takenBytes > 0) {
        ready.remove(queue);
        ready.add(queue); // to the back of the queue
      } // else it did not fit, and stays first for the next entry so that it cannot starve
    }
    return entry.isEmpty() ? null : entry.build(priority);
  }

  /**
   * Records that an entry is no longer in flight.
   *
   * @param openSessions those of its sessions that are still open
   * @return true if the next entry should wait for them; see {@link #lingerUntil}
   */
  boolean onEntryCompleted(List<SessionQueue> openSessions) {
    inFlight--;
    // With those that missed this entry, or the sessions would stay split into groups that
    // alternate.
    expectedSessions =
        ready.size() + openSessions.stream().filter(queue -> !ready.contains(queue)).count();
    return openSessions.size() > 1 && inFlight == 0;
  }

  /** Delays a small entry until the deadline, or until the expected number of sessions wait. */
  void lingerUntil(long nanos) {
    lingerUntilNanos = nanos;
  }
}
