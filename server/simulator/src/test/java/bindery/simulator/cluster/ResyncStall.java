package bindery.simulator.cluster;

import bindery.v1.Batch;
import bindery.v1.FeedRequest;
import bindery.v1.Item;
import bindery.v1.Ping;

/**
 * Stops a connection in the middle of a resync, so that a crash can hit it. At the simulated sizes,
 * a whole resync fits in one or two batches, so the stall cuts a batch short.
 */
final class ResyncStall {
  private int itemsLeft;
  private boolean isInResync;
  private boolean hasBegun;

  /** Lets this many items of the next resync pass, but never its end. */
  ResyncStall(int items) {
    itemsLeft = items;
  }

  boolean hasBegun() {
    return hasBegun;
  }

  /** Returns the request without the items from the stall on; a ping if no item is left. */
  FeedRequest pass(FeedRequest request) {
    Batch.Builder passed = request.getBatch().toBuilder().clearItems();
    for (Item item : request.getBatch().getItemsList()) {
      isInResync |= item.hasBeginSync();
      if (isInResync && (item.hasEndSync() || itemsLeft-- <= 0)) {
        hasBegun = true;
        return passed.getItemsCount() == 0
            ? FeedRequest.newBuilder().setPing(Ping.getDefaultInstance()).build()
            : FeedRequest.newBuilder().setBatch(passed).build();
      }
      passed.addItems(item);
    }
    return request;
  }
}
