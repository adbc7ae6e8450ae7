package bindery.feed;

import bindery.raft.model.ProposalPriority;
import bindery.v1.Batch;
import bindery.v1.Item;
import com.google.errorprone.annotations.CanIgnoreReturnValue;

/**
 * Gives each batch of one feed stream its priority: bulk during a full resync, otherwise live.
 *
 * <p>A stream that sends both copies and live exchanges, as {@code feed kea-ha} does, always stays
 * live. Its items are applied in order, so delaying its copies would delay updates that DHCPv6
 * clients wait for. Not thread-safe.
 */
final class StreamPriorityTracker {
  private boolean isResyncOpen;
  private boolean hasSentCopies;
  private boolean hasSentOriginals;

  StreamPriorityTracker(boolean isResyncOpen) {
    this.isResyncOpen = isResyncOpen;
  }

  /** Returns true if a resync is open for any part of the batch. */
  @CanIgnoreReturnValue
  boolean observe(Batch batch) {
    boolean isInResync = isResyncOpen;
    for (Item item : batch.getItemsList()) {
      switch (item.getKindCase()) {
        case BEGIN_SYNC -> isResyncOpen = true;
        case END_SYNC -> isResyncOpen = false;
        case EXCHANGE -> {
          hasSentCopies |= item.getExchange().getCopy();
          hasSentOriginals |= !item.getExchange().getCopy();
        }
        case ALIVE, COVERAGE, KIND_NOT_SET -> {}
      }
      isInResync |= isResyncOpen;
    }
    return isInResync;
  }

  ProposalPriority priority() {
    return isResyncOpen && !(hasSentCopies && hasSentOriginals)
        ? ProposalPriority.BULK
        : ProposalPriority.LIVE;
  }
}
