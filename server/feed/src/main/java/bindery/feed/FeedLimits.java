package bindery.feed;

import bindery.util.Plural;
import java.time.Duration;

/**
 * Holds the limits on the feed's memory use and retries. All sizes must be positive.
 *
 * @param streamBytesMax unacknowledged bytes at which a stream stops reading
 * @param streamBatchesMax unacknowledged batches per stream
 * @param bytesMax unacknowledged bytes of all streams
 * @param streamsMax open streams at this node
 * @param retryTimeout how long a refused segment may be retried, counted from its first proposal
 */
public record FeedLimits(
    long streamBytesMax,
    int streamBatchesMax,
    long bytesMax,
    int streamsMax,
    Duration retryTimeout) {
  public static final FeedLimits DEFAULT =
      new FeedLimits(1 << 20, 256, 32 << 20, 1_024, Duration.ofSeconds(3));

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

  FeedLimits withRetryTimeout(Duration timeout) {
    return new FeedLimits(streamBytesMax, streamBatchesMax, bytesMax, streamsMax, timeout);
  }
}
