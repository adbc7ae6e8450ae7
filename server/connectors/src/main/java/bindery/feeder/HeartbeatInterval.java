package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.StatusReader;
import bindery.base.Quantity;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Computes a feeder's heartbeat interval as a third of the cluster's {@code source-silent-after}
 * setting. The interval is at most 15 seconds, because the heartbeats of an idle feeder also carry
 * its server's clock. Not thread-safe.
 */
public final class HeartbeatInterval {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatInterval.class);

  /** Used until the cluster's setting has been fetched. */
  private static final Duration DEFAULT_SILENT_AFTER = Duration.ofMinutes(15);

  private static final Duration INTERVAL_MIN = Duration.ofMillis(300);
  private static final Duration INTERVAL_MAX = Duration.ofSeconds(15);

  private final StatusReader cluster;
  private Duration silentAfter = DEFAULT_SILENT_AFTER;

  public HeartbeatInterval(StatusReader cluster) {
    this.cluster = cluster;
  }

  /** Fetches the current setting, which may block, and returns the interval. */
  public Duration fetch() throws InterruptedException {
    try {
      String setting = cluster.status().getSettingsOrDefault("source-silent-after", "");
      if (Quantity.DURATION.isForm(setting)) {
        silentAfter = Quantity.DURATION.read(setting);
      }
    } catch (ApiException e) {
      LOG.debug(
          "cannot fetch source-silent-after from the cluster, using {}: {}",
          silentAfter,
          e.getMessage());
    }
    Duration third = silentAfter.dividedBy(3);
    return third.compareTo(INTERVAL_MIN) < 0
        ? INTERVAL_MIN
        : third.compareTo(INTERVAL_MAX) > 0 ? INTERVAL_MAX : third;
  }
}
