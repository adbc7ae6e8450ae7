package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.StatusReader;
import bindery.v1.Coverage;
import bindery.v1.Item;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds a feeder's {@code Coverage} items once the cluster's level supports them. An older cluster
 * would reject them. One thread refreshes the level, and any thread builds items.
 */
public final class CoverageSupport {
  private static final Logger LOG = LoggerFactory.getLogger(CoverageSupport.class);
  private static final int LEVEL = 6;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);

  private final StatusReader cluster;
  private volatile int level;

  public CoverageSupport(StatusReader cluster) {
    this.cluster = cluster;
  }

  /** Returns the level that was last fetched; 0 if none was. */
  public int level() {
    return level;
  }

  /** Fetches the cluster's level, which may block, and returns when to do so again. */
  public Duration refresh() throws InterruptedException {
    try {
      level = cluster.status().getLevel();
      return level == 0 ? RETRY_DELAY : REFRESH_INTERVAL;
    } catch (ApiException e) {
      LOG.debug("cannot fetch the cluster's level: {}", e.getMessage());
      return RETRY_DELAY;
    }
  }

  /**
   * Returns the item for these times, rounded down to seconds; empty if the cluster cannot take it,
   * or the end is before the start.
   */
  public Optional<Item> item(Instant start, Instant end) {
    long since = start.getEpochSecond();
    long until = end.getEpochSecond();
    return level >= LEVEL && since <= until
        ? Optional.of(
            Item.newBuilder()
                .setCoverage(Coverage.newBuilder().setSince(since).setUntil(until))
                .build())
        : Optional.empty();
  }
}
