package bindery.feed;

import bindery.raft.ProposalPriority;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Holds the lanes whose next piece has one priority, and builds log entries from them in turn.
 * Guarded by its {@link EntryGatherer}.
 */
final class PieceQueue {
  private final ProposalPriority priority;

  // Lanes that may have something to propose, in the order of their turns.
  private final LinkedHashSet<Lane> ready = new LinkedHashSet<>();
  private long waitingBytes;
  private int inFlight;

  // How many lanes shared the last entry, and until when the next one waits for as many.
  private int shared;
  private long gatherUntilNanos = System.nanoTime();

  PieceQueue(ProposalPriority priority) {
    this.priority = priority;
  }

  /** Counts a piece of this priority that waits, for the first time or again. */
  void count(Piece piece) {
    waitingBytes += piece.bytes();
  }

  /** Stops counting a piece that no longer waits. */
  void uncount(Piece piece) {
    waitingBytes -= piece.bytes();
  }

  long waitingBytes() {
    return waitingBytes;
  }

  /** Gives the lane a turn if its next piece has this priority. */
  void offer(Lane lane) {
    if (peek(lane) != null) {
      ready.add(lane);
    }
  }

  void remove(Lane lane) {
    ready.remove(lane);
  }

  private @Nullable Piece peek(Lane lane) {
    Piece piece = lane.peek();
    return piece != null && piece.priority() == priority ? piece : null;
  }

  /** Returns the next entry to propose, and counts it as in flight; null if none is due. */
  @Nullable Entry next() {
    boolean isWorthIt =
        waitingBytes >= EntryGatherer.ENTRY_BYTES_MIN || (inFlight == 0 && !isGathering());
    Entry entry = isWorthIt && inFlight < EntryGatherer.ENTRIES_MAX ? assemble() : null;
    if (entry != null) {
      inFlight++;
    }
    return entry;
  }

  private boolean isGathering() {
    return ready.size() < shared && System.nanoTime() - gatherUntilNanos < 0;
  }

  private @Nullable Entry assemble() {
    Entry.Builder entry = new Entry.Builder();
    long now = System.nanoTime();
    int share = EntryGatherer.ENTRY_BYTES_TARGET / Math.max(1, ready.size());
    boolean full = false;
    while (!full && !ready.isEmpty()) {
      Lane lane = ready.iterator().next();
      int taken = 0;
      Piece piece = peek(lane);
      while (piece != null && (taken == 0 || taken < share)) {
        full = entry.bytes() >= EntryGatherer.ENTRY_BYTES_TARGET || !entry.fits(lane, piece);
        if (full) {
          break;
        }
        lane.propose(piece, now);
        entry.add(lane, piece);
        uncount(piece);
        taken += piece.bytes();
        piece = peek(lane);
      }
      if (piece == null) {
        ready.remove(lane);
      } else if (taken > 0) {
        ready.remove(lane);
        ready.add(lane); // behind the others
      } // else it did not fit, and is the first of the next entry: it could wait for ever
    }
    return entry.isEmpty() ? null : entry.build(priority);
  }

  /**
   * Records that an entry is no longer in flight.
   *
   * @param lanes how many of the lanes that shared it continue
   * @return whether the next entry should wait for them, see {@link #gatherUntil}
   */
  boolean settled(int lanes) {
    inFlight--;
    shared = lanes;
    return lanes > 1 && inFlight == 0;
  }

  /** Delays a small entry until then, or until as many lanes wait as shared the last entry. */
  void gatherUntil(long nanos) {
    gatherUntilNanos = nanos;
  }
}
