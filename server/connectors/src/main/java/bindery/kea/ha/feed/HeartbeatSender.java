package bindery.kea.ha.feed;

import bindery.base.Scheduler;
import bindery.feeder.HeartbeatInterval;
import bindery.kea.ha.state.GapTracker;
import bindery.kea.ha.state.UnreportedLeaseDetector;
import bindery.v1.Alive;
import bindery.v1.Item;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Sends heartbeats ({@code Alive} items) to the cluster. They report that Kea is serving, and since
 * when updates may be missing. Sends at the cluster's heartbeat interval, and immediately when the
 * content changes. Not thread-safe.
 */
public final class HeartbeatSender {
  private static final Duration INITIAL_INTERVAL = Duration.ofSeconds(2);

  private final Scheduler scheduler;
  private final ClusterFeed feed;
  private final GapTracker gaps;
  private final UnreportedLeaseDetector unreported;
  private final HeartbeatInterval intervalSource;

  private @Nullable Long lastSentNanos;
  private Duration interval = INITIAL_INTERVAL;
  private Alive lastSent = Alive.getDefaultInstance();

  public HeartbeatSender(
      ClusterFeed feed,
      GapTracker gaps,
      UnreportedLeaseDetector unreported,
      HeartbeatInterval intervalSource,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.feed = feed;
    this.gaps = gaps;
    this.unreported = unreported;
    this.intervalSource = intervalSource;
  }

  /**
   * Sends a heartbeat if one is due. Call it only while Kea is serving. May block for a few seconds
   * to fetch the interval.
   *
   * @param isAfterPoll sends in any case, because the batch carries the clock that the poll read
   */
  public void sendIfDue(boolean isAfterPoll) throws InterruptedException {
    boolean isDue =
        lastSentNanos == null || scheduler.nanoTime() - lastSentNanos >= interval.toNanos();
    Alive.Builder alive = Alive.newBuilder().setUnreported(unreported.hasUnreportedLeases());
    gaps.currentGap().ifPresent(gap -> alive.setMissingSince(gap.sinceSeconds()));
    Alive next = alive.build();
    if (!isDue && !isAfterPoll && next.equals(lastSent)) {
      return;
    }
    if (isDue) {
      lastSentNanos = scheduler.nanoTime();
      interval = intervalSource.fetch();
    }
    if (feed.trySend(Item.newBuilder().setAlive(next).build())) {
      lastSent = next;
    }
  }
}
