package bindery.feeder.tail;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.UnfedGrants;
import bindery.v1.Exchange;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the lease file while a tailer waits for its name, and records the server's grants. It reads
 * the whole file, because the server may have served its clients before the feeder started. Each
 * method runs under the instance's lock.
 */
final class UnfedGrantReader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UnfedGrantReader.class);
  private static final int ROWS_PER_STEP = 10_000;
  // A row whose time differs more was written by an administrator, or copied.
  private static final long FRESH_SECONDS = 60;
  // A file that is replaced again and again, as by rsync, must not keep a core busy.
  private static final int PAUSE_FACTOR = 4;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final LeaseJournal journal;
  private final FeederNameGuard guard;
  private final InstantSource clock;
  private final Duration pollInterval;
  private LeaseJournal.@Nullable Tail tail;
  private @Nullable UnfedGrants grants;

  private Duration initialReadTime = Duration.ZERO;

  UnfedGrantReader(
      LeaseJournal journal, FeederNameGuard guard, InstantSource clock, Duration pollInterval) {
    this.journal = journal;
    this.guard = guard;
    this.clock = clock;
    this.pollInterval = pollInterval;
  }

  /** Reads some rows if the tailer is waiting, and returns when to do so again. */
  synchronized Duration poll() {
    Optional<UnfedGrants> current = guard.unfedGrants().filter(UnfedGrants::knowsOtherGrants);
    if (!current.equals(Optional.ofNullable(grants))) {
      close();
      grants = current.orElse(null);
    }
    if (current.isEmpty()) {
      return RETRY_DELAY;
    }
    long startNanos = System.nanoTime();
    boolean isInitialRead = tail == null || !tail.hasReadInitialContent();
    try {
      Duration delay = read(current.get());
      if (isInitialRead) {
        initialReadTime = initialReadTime.plusNanos(System.nanoTime() - startNanos);
      }
      return delay;
    } catch (IOException | GapException e) {
      current.get().onFileCopied();
      LOG.debug("cannot read the lease file while waiting for the name: {}", e.toString());
      Duration pause = RETRY_DELAY.plus(initialReadTime.multipliedBy(PAUSE_FACTOR));
      close();
      return reopen() ? pause : pollInterval;
    }
  }

  // Opening reads no row. It must precede the pause, so that the rows which the server appends
  // meanwhile are not taken for a part of the copy.
  private boolean reopen() {
    try {
      tail = journal.open();
      return true;
    } catch (IOException e) {
      return false; // the next poll logs the reason
    }
  }

  private Duration read(UnfedGrants into) throws IOException, GapException {
    LeaseJournal.Tail open = tail == null ? journal.open() : tail;
    tail = open;
    for (int i = 0; i < ROWS_PER_STEP; i++) {
      boolean isAppended = open.hasReadInitialContent();
      FeedEntry entry = open.next();
      if (entry == null) {

        return pollInterval;
      }
      if (entry instanceof FeedEntry.Update update) {
        record(update.exchange(), isAppended, into);
      }
    }
    return Duration.ZERO;
  }

  private void record(Exchange exchange, boolean isAppended, UnfedGrants into) {
    long ageSeconds = clock.instant().getEpochSecond() - exchange.getCltt();
    if (isAppended && Math.abs(ageSeconds) <= FRESH_SECONDS) {
      into.addLive(exchange);
    } else if (ageSeconds >= -FRESH_SECONDS) {
      if (isAppended) {
        into.onFileCopied();
      }
      into.addStored(exchange);
    }
  }

  /** Closes the file. The next poll reads it from the beginning. */
  @Override
  public synchronized void close() {
    LeaseJournal.Tail open = tail;
    tail = null;

    initialReadTime = Duration.ZERO;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      LOG.debug("cannot close the lease file: {}", e.toString());
    }
  }
}
