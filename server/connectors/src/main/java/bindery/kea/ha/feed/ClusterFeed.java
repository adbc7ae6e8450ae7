package bindery.kea.ha.feed;

import bindery.feeder.FeedStream;
import bindery.kea.lease.MalformedLeaseException;
import bindery.v1.BeginSync;
import bindery.v1.Item;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Sends the HA feeder's items to the cluster, in order. Thread-safe. */
public interface ClusterFeed {
  Item BEGIN_SYNC = Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build();

  /**
   * Queues items in order. The result completes when they are committed, or when they cannot be,
   * however long that takes.
   */
  CompletableFuture<DeliveryResult> submit(List<Item> items);

  /**
   * Returns the result of a submission, or {@code LATE} after {@code ackWithin}. While the cluster
   * is known to be late, it does not wait at all.
   */
  CompletableFuture<DeliveryResult> limitWait(CompletableFuture<DeliveryResult> delivery);

  /** Returns whether callers currently get their result before the commit. */
  boolean isLagging();

  /** Makes the next reconciliation put on hold what Kea has lost. The evidence is for the log. */
  void holdLostLeases(String evidence);

  /** Returns true while that reconciliation must wait for its new stream. */
  boolean awaitsHold();

  /** Waits for an open stream without a backlog and returns its generation, for use in a resync. */
  long awaitStream() throws InterruptedException;

  /**
   * Queues a resync item, blocking while too many are in flight.
   *
   * @param onResult receives the result; must not block
   */
  void putSyncItem(long syncGeneration, Item item, Consumer<DeliveryResult> onResult)
      throws SyncAbortedException, InterruptedException;

  void awaitSyncItems(long syncGeneration) throws SyncAbortedException, InterruptedException;

  /** Returns the item, or throws if it is too large to be sent. */
  static Item checkSize(Item item) throws MalformedLeaseException {
    int size = item.getSerializedSize();
    if (size > FeedStream.ITEM_BYTES_MAX) {
      throw new MalformedLeaseException(
          "the lease and its relay data are too large: " + size + " bytes");
    }
    return item;
  }
}
