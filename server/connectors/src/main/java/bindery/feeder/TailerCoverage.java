package bindery.feeder;

import bindery.feeder.FeedEntry.Update;
import bindery.v1.Item;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/** Tracks for which time a tailer has read every row, to date new rows. Not thread-safe. */
final class TailerCoverage {
  static final Duration INTERVAL = Duration.ofSeconds(5);

  private final CoverageSupport support;
  private final InstantSource clock;
  private final long pollMillis;
  private long sinceSeconds; // 0 after resuming from a position
  private long readMillis;
  private long atEndMillis;
  private long reportedMillis;

  /** Serves one session. The rows of a new file can go unnoticed for one poll interval. */
  TailerCoverage(CoverageSupport support, InstantSource clock, Duration pollInterval) {
    this.support = support;
    this.clock = clock;
    pollMillis = pollInterval.toMillis();
  }

  /** Call this after the files were opened. */
  void onResyncBegun() {
    sinceSeconds = clock.millis() / 1_000;
    atEndMillis = 0;
    reportedMillis = 0;
  }

  /** Notes the time before a read, because the process may be frozen after it. */
  void beforeRead() {
    readMillis = clock.millis();
  }

  void onEndOfFile() {
    atEndMillis = readMillis;
  }

  /** Returns a new row with the time of its ends, if it was written just now. */
  FeedEntry withEndTimes(FeedEntry entry) {
    if (entry instanceof Update update && EndTimes.hasEnd(update.exchange())) {
      long now = clock.millis();
      if (Math.abs(now - atEndMillis) <= EndTimes.DELAY_MAX.toMillis()) {
        return new Update(update.lines(), EndTimes.stamp(update.exchange(), now));
      }
    }
    return entry;
  }

  /** Returns the item that confirms the rows up to the last end of the file, if one is due. */
  Optional<Item> takeDue() {
    if (Math.abs(atEndMillis - reportedMillis) < INTERVAL.toMillis()) {
      return Optional.empty();
    }
    sinceSeconds = Math.min(sinceSeconds, atEndMillis / 1_000); // the clock may have been set back
    Optional<Item> item = support.item(sinceSeconds, (atEndMillis - pollMillis) / 1_000);
    reportedMillis = item.isPresent() ? atEndMillis : reportedMillis;
    return item;
  }
}
