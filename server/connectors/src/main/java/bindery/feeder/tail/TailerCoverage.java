package bindery.feeder.tail;

import bindery.feeder.CoverageItems;
import bindery.feeder.EndTimes;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Update;
import bindery.v1.Item;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tracks for which time a tailer has read every row, and so knows when a row was written. Not
 * thread-safe.
 */
final class TailerCoverage {
  static final Duration INTERVAL = Duration.ofSeconds(5);

  private final InstantSource clock;
  private final Duration pollInterval;
  private final Supplier<Optional<ServerUptime>> uptime;
  private final Instant created;
  private boolean wasLimited;
  private Instant since = Instant.EPOCH; // stays so after resuming from a position
  private Instant lastRead = Instant.EPOCH;
  private Instant lastEndOfFile = Instant.EPOCH;
  private Instant reported = Instant.EPOCH;

  /**
   * Creates the tracker for one session.
   *
   * @param pollInterval for this long, the rows of a new file can go unnoticed
   * @param uptime limits the confirmations; empty if no client is served while the server is down
   */
  TailerCoverage(
      InstantSource clock, Duration pollInterval, Supplier<Optional<ServerUptime>> uptime) {
    this.clock = clock;
    this.pollInterval = pollInterval;
    this.uptime = uptime;
    created = clock.instant();
  }

  /** Call this after the files were opened. */
  void onResyncBegun() {
    lastEndOfFile = Instant.EPOCH;
    reported = Instant.EPOCH;
  }

  /**
   * Starts the confirmed time. The resync itself is not confirmed: a lease that was released in the
   * gap may have expired meanwhile, and its sweep then records an ordinary expiry.
   */
  void onResyncEnded() {
    since = clock.instant();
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

  /** Returns the item that confirms the rows up to the last end of the file, if one is due. */
  Optional<Item> takeDue() {
    if (!isDue()) {
      return Optional.empty();
    }
    if (lastEndOfFile.isBefore(since)) {
      since = lastEndOfFile; // the clock was set back
    }
    Instant end = lastEndOfFile.minus(pollInterval);
    Optional<ServerUptime> limit = uptime.get();
    if (limit.isPresent() && since.equals(Instant.EPOCH)) {
      // The cluster would otherwise continue the last confirmation, across any stop of the server.
      since = created;
    } else if (limit.isEmpty() && wasLimited) {
      since = end; // the partner may have served clients until it was removed
    }
    wasLimited = limit.isPresent();
    Optional<Item> item =
        limit.isPresent() ? itemWithin(limit.get(), end) : CoverageItems.between(since, end);
    reported = item.isPresent() ? lastEndOfFile : reported;
    return item;
  }

  // An item is due even if it confirms nothing new, because the source becomes silent without one.
  // The cluster records the time between its last confirmation and the item's start as a gap.
  private Optional<Item> itemWithin(ServerUptime limit, Instant end) {
    Instant start = clamp(limit.since(), since, end);
    return CoverageItems.between(start, clamp(limit.until(), start, end));
  }

  // The upper bound wins if the bounds contradict each other.
  private static Instant clamp(Instant time, Instant earliest, Instant latest) {
    Instant raised = time.isBefore(earliest) ? earliest : time;
    return raised.isAfter(latest) ? latest : raised;
  }

  /** Returns an item that confirms no time, if one is due. It only carries the server's clock. */
  Optional<Item> takeEmptyDue() {
    if (!isDue()) {
      return Optional.empty();
    }
    reported = lastEndOfFile;
    return CoverageItems.between(lastEndOfFile, lastEndOfFile);
  }

  private boolean isDue() {
    return Duration.between(reported, lastEndOfFile).abs().compareTo(INTERVAL) >= 0;
  }
}
