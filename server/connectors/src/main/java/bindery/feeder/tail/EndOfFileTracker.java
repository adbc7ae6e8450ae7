package bindery.feeder.tail;

import bindery.feeder.EndTimes;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Update;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Predicate;

/**
 * Tracks when a tailer has last read its file to the end. It so knows when a row was written, and
 * which time it can confirm. Not thread-safe.
 */
final class EndOfFileTracker {
  static final Duration CONFIRMATION_INTERVAL = Duration.ofSeconds(5);

  private final InstantSource clock;
  private Instant lastRead = Instant.EPOCH;
  private Instant lastEndOfFile = Instant.EPOCH;
  private Instant confirmed = Instant.EPOCH;

  EndOfFileTracker(InstantSource clock) {
    this.clock = clock;
  }

  /** Call this after the files were opened. */
  void onResyncBegun() {
    lastEndOfFile = Instant.EPOCH;
    confirmed = Instant.EPOCH;
  }

  /** Notes the time before a read, because the process may be frozen after it. */
  void beforeRead() {
    lastRead = clock.instant();
  }

  void onEndOfFile() {
    lastEndOfFile = lastRead;
  }

  /** Returns a new row with the time of its ends, if it was written just now. */
  FeedEntry withEndTimes(FeedEntry entry) {
    if (entry instanceof Update update && EndTimes.hasEnd(update.exchange())) {
      Instant now = clock.instant();
      if (Duration.between(lastEndOfFile, now).abs().compareTo(EndTimes.DELAY_MAX) <= 0) {
        return new Update(update.lines(), EndTimes.stamp(update.exchange(), now));
      }
    }
    return entry;
  }

  /**
   * Passes the last end of the file to the sender if a confirmation is due.
   *
   * @return whether the sender has sent one
   */
  boolean confirmIfDue(Predicate<Instant> sender) {
    boolean isSent =
        Duration.between(confirmed, lastEndOfFile).abs().compareTo(CONFIRMATION_INTERVAL) >= 0
            && sender.test(lastEndOfFile);
    if (isSent) {
      confirmed = lastEndOfFile;
    }
    return isSent;
  }
}
