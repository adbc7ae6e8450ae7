package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.StatusReader;
import bindery.base.Quantity;
import bindery.v1.Alive;
import bindery.v1.Item;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends heartbeats ({@code Alive} items), which report that the DHCP server runs.
 *
 * <p>Their interval is a third of the cluster's {@code source-silent-after} setting. It is at most
 * 15 seconds, because the heartbeats of an idle feeder also carry its server's clock. One thread
 * sends, one fetches the interval, and any thread requests a heartbeat.
 */
public final class HeartbeatSender {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

  /** Used until the cluster's setting has been fetched. */
  private static final Duration DEFAULT_SILENT_AFTER = Duration.ofMinutes(15);

  private static final Duration INTERVAL_MIN = Duration.ofMillis(300);
  private static final Duration INTERVAL_MAX = Duration.ofSeconds(15);

  private final Predicate<Item> feed;
  private final StatusReader cluster;
  private final AtomicBoolean isRequested = new AtomicBoolean();
  private Duration silentAfter = DEFAULT_SILENT_AFTER;
  private Alive lastSent = Alive.getDefaultInstance();

  /** Creates a sender. The feed queues an item without blocking, or returns false. */
  HeartbeatSender(Predicate<Item> feed, StatusReader cluster) {
    this.feed = feed;
    this.cluster = cluster;
  }

  /** Makes a heartbeat due. Call it at each interval at which the server responds. */
  public void request() {
    isRequested.set(true);
  }

  /** Sends a heartbeat if one was requested or its content has changed; false if not. */
  public boolean sendIfDue(Alive content) {
    boolean isDue = isRequested.getAndSet(false) || !content.equals(lastSent);
    if (isDue) {
      send(content);
    }
    return isDue;
  }

  /** Sends a heartbeat, unless the feed is full. */
  public void send(Alive content) {
    if (feed.test(Item.newBuilder().setAlive(content).build())) {
      lastSent = content;
    }
  }

  /** Fetches the current setting, which may block, and returns the interval. */
  public Duration fetchInterval() throws InterruptedException {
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
