package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.v1.Item;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Accepts a feeder's items, in order. {@link FeedStream} implements it. Thread-safe. */
public interface ItemStream {
  /**
   * Queues an item, and returns its sequence number; empty if the window is full.
   *
   * @throws ApiException if the stream has failed permanently
   */
  OptionalLong offer(Item item) throws ApiException;

  /**
   * Reports the progress of a resync with each batch from now on.
   *
   * @param share returns the share that has been read, 0..1, or empty if it is unknown or no resync
   *     is running; called from any thread, and must not block
   */
  void reportSyncProgress(Supplier<OptionalDouble> share);

  /** Returns the age of the oldest update that is not yet committed, in milliseconds. */
  long lagMillis();
}
