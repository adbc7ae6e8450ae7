package bindery.feed;

import bindery.raft.ProposalPriority;
import bindery.v1.Batch;
import bindery.v1.Item;

/**
 * Gives each batch of one stream its priority: bulk during a full resync, else live.
 *
 * <p>A stream that sends both copies and exchanges as they happen stays live throughout, as that of
 * {@code feed kea-ha} does. Its items are applied in order, so delaying its copies would delay the
 * updates that DHCPv6 clients wait for. Not thread-safe.
 */
final class SyncDetector {
  private boolean isInSync;
  private boolean hasSentCopies;
  private boolean hasSentOriginals;

  /**
   * Starts at the opening of a session.
   *
   * @param isInSync whether the feeder resumes a resync
   */
  SyncDetector(boolean isInSync) {
    this.isInSync = isInSync;
  }

  /** Takes the stream's next batch. */
  void observe(Batch batch) {
    for (Item item : batch.getItemsList()) {
      switch (item.getKindCase()) {
        case BEGIN_SYNC -> isInSync = true;
        case END_SYNC -> isInSync = false;
        case EXCHANGE -> {
          hasSentCopies |= item.getExchange().getCopy();
          hasSentOriginals |= !item.getExchange().getCopy();
        }
        case ALIVE, KIND_NOT_SET -> {}
      }
    }
  }

  /** Returns the priority of the stream as of its last batch. */
  ProposalPriority priority() {
    return isInSync && !(hasSentCopies && hasSentOriginals)
        ? ProposalPriority.BULK
        : ProposalPriority.LIVE;
  }
}
