package bindery.kea.ha;

import bindery.feeder.ArrivalDelay;
import bindery.feeder.CoverageSupport;
import java.time.InstantSource;

/**
 * Confirms to the cluster for which time the connector has received all of Kea's updates: from the
 * reconciliation that repaired the last gap, to the last poll that found no restart or other
 * change. Not thread-safe.
 */
final class CoverageSender {
  // Allows for an update that Kea has not sent yet.
  private static final long MARGIN_MILLIS = 500;

  private final HaFeed feed;
  private final GapTracker gaps;
  private final UnreportedLeaseDetector unreported;
  private final ArrivalDelay arrivalDelay;
  private final CoverageSupport support;
  private final InstantSource keaClock;
  private long sinceSeconds; // 0 while updates may be missing
  private long causeCount;
  private long refreshNanos = System.nanoTime();

  CoverageSender(
      HaFeed feed,
      GapTracker gaps,
      UnreportedLeaseDetector unreported,
      ArrivalDelay arrivalDelay,
      CoverageSupport support,
      InstantSource keaClock) {
    this.feed = feed;
    this.gaps = gaps;
    this.unreported = unreported;
    this.arrivalDelay = arrivalDelay;
    this.support = support;
    this.keaClock = keaClock;
  }

  /** Returns Kea's time in milliseconds since 1970. Read it before a poll or a reconciliation. */
  long now() {
    return keaClock.millis();
  }

  /** Notes a complete reconciliation, with the time and the gap's cause count at its start. */
  void onReconciled(long startMillis, long causeCountAtStart) {
    if (!isUnbroken()) {
      sinceSeconds = startMillis / 1_000;
      causeCount = causeCountAtStart;
    }
  }

  private boolean isUnbroken() {
    if (gaps.causeCount() != causeCount || unreported.hasUnreportedLeases()) {
      sinceSeconds = 0;
    }
    return sinceSeconds != 0;
  }

  /** Confirms the time before a poll that reached every server. May block to fetch the level. */
  void confirm(long pollMillis) throws InterruptedException {
    if (System.nanoTime() - refreshNanos >= 0) {
      refreshNanos = System.nanoTime() + support.refresh().toNanos();
    }
    if (isUnbroken()) {
      long until = (pollMillis - arrivalDelay.millis() - MARGIN_MILLIS) / 1_000;
      // If the feed is full, the next confirmation includes this one.
      var unused = support.item(sinceSeconds, until).filter(feed::trySend);
    }
  }
}
