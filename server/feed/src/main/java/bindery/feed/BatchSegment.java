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

  /** Creates a segment whose items take {@code bytes} when encoded within a group. */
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

  /** The result of a segment's group, and the index of the segment's first item in it. */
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
