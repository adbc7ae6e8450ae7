package bindery.feeder.tail;

import bindery.feeder.ArrivalDelay;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Update;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how long a new row waits in the lease file before the tailer reads it.
 *
 * <p>No unread row is older than the last time at which the tailer was at the end of the file.
 * While it tails, the age of the grants that it reads gives a second estimate, and the lower one
 * counts. Their age alone would be wrong when a server copies old leases from its partner. One
 * thread records, and any thread reads.
 */
public final class TailerDelay {
  private final LongSupplier nanoClock;
  private final ArrivalDelay grants;
  private volatile @Nullable Long atEndNanos; // null after resuming, until the end is reached
  private volatile boolean isResyncing;

  public TailerDelay(InstantSource serverClock, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    grants = new ArrivalDelay(serverClock, nanoClock);
  }

  /** Records whether the tailer reads old rows, behind which all new ones wait. */
  public void setResyncing(boolean value) {
    if (value && atEndNanos == null) {
      recordEndOfFile();
    }
    isResyncing = value;
  }

  public void recordEndOfFile() {
    atEndNanos = nanoClock.getAsLong();
  }

  public void record(FeedEntry entry) {
    if (!isResyncing && entry instanceof Update update) {
      grants.record(update.exchange());
    }
  }

  public long millis() {
    Long atEnd = atEndNanos;
    if (atEnd == null) {
      return grants.millis();
    }
    long sinceEnd = TimeUnit.NANOSECONDS.toMillis(nanoClock.getAsLong() - atEnd);
    return isResyncing ? sinceEnd : Math.min(sinceEnd, grants.millis());
  }
}
