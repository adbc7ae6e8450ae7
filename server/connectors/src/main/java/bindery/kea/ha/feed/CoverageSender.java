package bindery.kea.ha.feed;

import bindery.feeder.ArrivalDelay;
import bindery.feeder.CoverageItems;
import bindery.kea.ha.state.GapTracker;
import bindery.kea.ha.state.UnreportedLeaseDetector;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Confirms to the cluster for which time the connector has received all of Kea's updates: from the
 * end of the reconciliation that repaired the last gap, to the last poll that found no restart or
 * other change. Not thread-safe.
 */
public final class CoverageSender {
  // Allows for an update that Kea has not sent yet.
  private static final Duration MARGIN = Duration.ofMillis(500);

  private final ClusterFeed feed;
  private final GapTracker gaps;
  private final UnreportedLeaseDetector unreported;
  private final ArrivalDelay arrivalDelay;
  private final InstantSource keaClock;
  private Instant since = Instant.EPOCH; // the epoch while updates may be missing
  private long causeCount;

  public CoverageSender(
      ClusterFeed feed,
      GapTracker gaps,
      UnreportedLeaseDetector unreported,
      ArrivalDelay arrivalDelay,
      InstantSource keaClock) {
    this.feed = feed;
    this.gaps = gaps;
    this.unreported = unreported;
    this.arrivalDelay = arrivalDelay;
    this.keaClock = keaClock;
  }

  /** Returns Kea's time. Read it before a poll. */
  public Instant now() {
    return keaClock.instant();
  }

  /** Notes the end of a complete reconciliation, with the gap's cause count at its start. */
  public void onReconciled(long causeCountAtStart) {
    if (!isUnbroken()) {
      since = now();
      causeCount = causeCountAtStart;
    }
  }

  private boolean isUnbroken() {
    if (gaps.causeCount() != causeCount || unreported.hasUnreportedLeases()) {
      since = Instant.EPOCH;
    }
    return !since.equals(Instant.EPOCH);
  }

  /** Confirms the time before a poll that reached every server. */
  public void confirm(Instant pollTime) {
    if (isUnbroken()) {
      if (pollTime.isBefore(since)) {
        since = pollTime; // the clock was set back
      }
      Instant until = pollTime.minusMillis(arrivalDelay.millis()).minus(MARGIN);
      // If the feed is full, the next confirmation includes this one.
      var unused = CoverageItems.between(since, until).filter(feed::trySend);
    }
  }
}
