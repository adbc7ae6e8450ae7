package bindery.feed;

import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.raft.model.ProposalPriority;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds consecutive items of one feed batch that go into the same log entry. The mutable fields are
 * guarded by the {@link ProposalBatcher}.
 */
final class BatchSegment {
  enum State {
    /** To be proposed or retried. */
    WAITING,
    PROPOSED,
    /** Reported to the session only once all earlier segments are committed. */
    COMMITTED
  }

  private final long firstSequence;
  private final List<Item> items;
  private final int bytes;
  private final long sourceClockMillis;
  private final ProposalPriority priority;

  State state = State.WAITING;
  int gapRetries;
  long firstProposedNanos;
  @Nullable Commit commit;

  /**
   * Creates a segment.
   *
   * @param bytes the encoded size of the items within a group
   */
  BatchSegment(
      long firstSequence,
      List<Item> items,
      int bytes,
      long sourceClockMillis,
      ProposalPriority priority) {
    this.firstSequence = firstSequence;
    this.items = List.copyOf(items);
    this.bytes = bytes;
    this.sourceClockMillis = sourceClockMillis;
    this.priority = priority;
  }

  /**
   * The outcome of a segment.
   *
   * @param result the result of the segment's group
   * @param offset the index of the segment's first item in that group
   */
  record Commit(long revision, GroupResult result, int offset) {}

  long firstSequence() {
    return firstSequence;
  }

  long nextSequence() {
    return firstSequence + items.size();
  }

  List<Item> items() {
    return items;
  }

  int bytes() {
    return bytes;
  }

  ProposalPriority priority() {
    return priority;
  }

  long sourceClockMillis() {
    return sourceClockMillis;
  }
}
