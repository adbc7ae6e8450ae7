package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.v1.BeginSync;
import bindery.v1.EndSync;
import bindery.v1.Item;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entries of a file and the boundaries of its resyncs to one stream. It counts their
 * outcomes, and keeps the acknowledged position in the file. An entry that produces no item is
 * acknowledged with the preceding entry. One thread writes.
 */
public final class FeedEntryWriter {
  private final ItemTracker items;
  private final EntryCounter counter;

  @GuardedBy("this") private Optional<FilePosition> ackedPosition = Optional.empty();

  @GuardedBy("this") private @Nullable SentEntry lastInFlight;

  /**
   * The location of an entry.
   *
   * @param fileNumber see {@code LeaseJournal.Tail.fileNumber}
   * @param endPosition the position after the entry; empty if positions are not tracked
   */
  public record EntryLocation(long fileNumber, Optional<FilePosition> endPosition) {
    /** Used for input that is not tailed. */
    public static final EntryLocation NONE = new EntryLocation(0, Optional.empty());
  }

  public FeedEntryWriter(ItemTracker items, EntryCounter counter) {
    this.items = items;
    this.counter = counter;
  }

  /**
   * Writes an entry, blocking while the stream's window is full.
   *
   * @return the error if the entry is malformed or too large, otherwise null
   * @throws ApiException if the stream has failed permanently
   */
  public @Nullable Malformed put(FeedEntry entry, EntryLocation location)
      throws ApiException, InterruptedException {
    items.sendFollowUps();
    Malformed error = null;
    if (entry instanceof Update update) {
      Item item = Item.newBuilder().setExchange(update.exchange()).build();
      int bytes = item.getSerializedSize();
      if (bytes <= FeedStream.ITEM_BYTES_MAX) {
        counter.recordSent(update.lines());
        items.put(item, track(update, location));
        return null;
      }
      error =
          new Malformed(
              update.lines(),
              EntryCounter.firstLease(update.exchange()),
              "the lease update is too large: %s bytes (expected at most %s)"
                  .formatted(bytes, FeedStream.ITEM_BYTES_MAX));
    } else if (entry instanceof Ignored ignored) {
      counter.recordIgnored(ignored);
    } else if (entry instanceof Skipped skipped) {
      counter.recordSkipped(skipped);
    } else {
      error = (Malformed) entry;
    }
    if (error != null) {
      counter.recordMalformed(error.lines());
    }
    location.endPosition().ifPresent(this::advanceTo);
    return error;
  }

  private synchronized SentEntry track(Update update, EntryLocation location) {
    lastInFlight = new SentEntry(update, location);
    return lastInFlight;
  }

  /** Acknowledges this position together with the entries that are in flight. */
  public synchronized void advanceTo(FilePosition position) {
    if (lastInFlight == null) {
      ackedPosition = Optional.of(position);
    } else {
      lastInFlight.endPosition = Optional.of(position);
    }
  }

  private synchronized void onAcknowledged(SentEntry entry) {
    if (entry.endPosition.isPresent()) {
      ackedPosition = entry.endPosition;
    }
    if (entry == lastInFlight) {
      lastInFlight = null;
    }
  }

  /** Returns the position after the last acknowledged entry, if any. */
  public synchronized Optional<FilePosition> ackedPosition() {
    return ackedPosition;
  }

  /** Begins a resync; for {@code share}, see {@link ItemStream#reportSyncProgress}. */
  public void beginSync(Supplier<OptionalDouble> share) throws ApiException, InterruptedException {
    items.stream().reportSyncProgress(share);
    items.dropFollowUps();
    putBoundary(Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)));
  }

  /** Ends the resync. An incomplete one removes nothing. */
  public void endSync(boolean isComplete) throws ApiException, InterruptedException {
    items.stream().reportSyncProgress(OptionalDouble::empty);
    putBoundary(Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(!isComplete)));
  }

  private void putBoundary(Item.Builder item) throws ApiException, InterruptedException {
    items.put(
        item.build(),
        outcome -> {
          if (outcome.isRejected()) {
            counter.recordRejected(LineRange.NONE, "", outcome.reason());
          }
        });
  }

  private final class SentEntry implements ItemTracker.Receiver {
    private final Update update;
    private final long fileNumber;
    private Optional<FilePosition> endPosition; // guarded by the writer

    SentEntry(Update update, EntryLocation location) {
      this.update = update;
      fileNumber = location.fileNumber();
      endPosition = location.endPosition();
    }

    @Override
    public boolean needsFollowUps() {
      return true;
    }

    @Override
    public void onAcknowledged(String warning) {
      if (!warning.isEmpty()) {
        counter.recordWarning(update.lines(), warning);
      }
      FeedEntryWriter.this.onAcknowledged(this);
    }

    @Override
    public void onOutcome(ItemOutcome outcome) {
      counter.recordOutcome(update, fileNumber, outcome);
    }

    @Override
    public void onLost() {
      counter.recordLost(update.lines());
    }
  }
}
