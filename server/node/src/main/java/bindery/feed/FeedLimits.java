package bindery.feed;

import bindery.base.Plural;

/**
 * Holds the limits on the feed's memory use. All must be positive.
 *
 * @param streamBytesMax unacknowledged bytes at which a stream stops reading
 * @param streamBatchesMax unacknowledged batches per stream
 * @param bytesMax unacknowledged bytes of all streams
 * @param streamsMax open streams at this node
 */
public record FeedLimits(long streamBytesMax, int streamBatchesMax, long bytesMax, int streamsMax) {
  public static final FeedLimits DEFAULT = new FeedLimits(1 << 20, 256, 32 << 20, 1_024);

  public FeedLimits {
    if (streamBytesMax < 1 || streamBatchesMax < 1 || bytesMax < 1 || streamsMax < 1) {
      throw new IllegalArgumentException(
          "invalid feed limits: %s and %s per stream, %s and %s in total (expected each >= 1)"
              .formatted(
                  Plural.of(streamBytesMax, "byte"),
                  Plural.of(streamBatchesMax, "batch", "batches"),
                  Plural.of(bytesMax, "byte"),
                  Plural.of(streamsMax, "stream")));
    }
  }
}
