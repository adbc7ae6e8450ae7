package bindery.kea.ha.feed;

import bindery.base.Scheduler;
import bindery.feeder.ArrivalDelay;
import bindery.feeder.CoverageSupport;
import bindery.kea.ha.state.GapTracker;
import bindery.kea.ha.state.UnreportedLeaseDetector;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Confirms to the cluster for which time the connector has received all of Kea's updates: from the
 * reconciliation that repaired the last gap, to the last poll that found no restart or other
 * change. Not thread-safe.
 */
public final class CoverageSender {
  // Allows for an update that Kea has not sent yet.
  private static final Duration MARGIN = Duration.ofMillis(500);

  private final Scheduler scheduler;
  private final ClusterFeed feed;
  private final GapTracker gaps;
  private final UnreportedLeaseDetector unreported;
  private final ArrivalDelay arrivalDelay;
  private final CoverageSupport support;
  private final InstantSource keaClock;
  private Instant since = Instant.EPOCH; // the epoch while updates may be missing
  private long causeCount;
  private long refreshNanos;

  public CoverageSender(
      ClusterFeed feed,
      GapTracker gaps,
      UnreportedLeaseDetector unreported,
      ArrivalDelay arrivalDelay,
      CoverageSupport support,
      InstantSource keaClock,
      Scheduler scheduler) {
    this.scheduler = scheduler;
    this.feed = feed;
    this.gaps = gaps;
    this.unreported = unreported;
    this.arrivalDelay = arrivalDelay;
    this.support = support;
    this.keaClock = keaClock;
    refreshNanos = scheduler.nanoTime();
  }

  /** Returns Kea's time. Read it before a poll or a reconciliation. */
  public Instant now() {
    return keaClock.instant();
  }

  /** Notes a complete reconciliation, with the time and the gap's cause count at its start. */
  public void onReconciled(Instant start, long causeCountAtStart) {
    if (!isUnbroken()) {
      since = start;
      causeCount = causeCountAtStart;
    }
  }

  private boolean isUnbroken() {
    if (gaps.causeCount() != causeCount || unreported.hasUnreportedLeases()) {
      since = Instant.EPOCH;
    }
    return !since.equals(Instant.EPOCH);
  }

  /** Fetches the cluster's level if that is due, which may block. */
  public void refreshLevel() throws InterruptedException {
    if (scheduler.nanoTime() - refreshNanos >= 0) {
      refreshNanos = scheduler.nanoTime() + support.refresh().toNanos();
    }
  }

  /** Confirms the time before a poll that reached every server. */
  public void confirm(Instant pollTime) {
    if (isUnbroken()) {
      if (pollTime.isBefore(since)) {
        since = pollTime; // the clock was set back
      }
      Instant until = pollTime.minusMillis(arrivalDelay.millis()).minus(MARGIN);
      // If the feed is full, the next confirmation includes this one.
      var unused = support.item(since, until).filter(feed::trySend);
    }
  }
}
