package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FeedTracker.EntryLocation;
import bindery.v1.Alive;
import bindery.v1.BeginSync;
import bindery.v1.EndSync;
import bindery.v1.Item;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes feed entries and resync boundaries to a {@link FeedStream}, and registers each with a
 * {@link FeedTracker}. Not thread-safe.
 */
public final class FeedEntryWriter {
  private final FeedStream stream;
  private final FeedTracker tracker;

  /** The stream must deliver its acknowledgements to the tracker. */
  public FeedEntryWriter(FeedStream stream, FeedTracker tracker) {
    this.stream = stream;
    this.tracker = tracker;
  }

  /**
   * Writes an entry, blocking while the stream's window is full.
   *
   * @return the error if the entry is malformed or too large, otherwise null
   * @throws ApiException see {@link FeedStream#put}
   */
  public @Nullable Malformed put(FeedEntry entry, EntryLocation location)
      throws ApiException, InterruptedException {
    var unusedSent = sendFollowUps();
    if (entry instanceof Ignored ignored) {
      tracker.recordIgnored(ignored, location);
      return null;
    }
    if (entry instanceof Skipped skipped) {
      tracker.recordSkipped(skipped, location);
      return null;
    }
    if (entry instanceof Update update) {
      Item item = toItem(update);
      int bytes = item.getSerializedSize();
      if (bytes <= FeedStream.ITEM_BYTES_MAX) {
        tracker.trackEntry(update, bytes, location);
        var unused = stream.put(item);
        return null;
      }
      return recordMalformed(
          new Malformed(
              update.lines(),
              FeedTracker.firstLease(update),
              "the lease update is too large: %s bytes (expected at most %s)"
                  .formatted(bytes, FeedStream.ITEM_BYTES_MAX)),
          location);
    }
    return recordMalformed((Malformed) entry, location);
  }

  static Item toItem(Update update) {
    return Item.newBuilder().setExchange(update.exchange()).build();
  }

  /**
   * Sends the pending probes and markers that fit in the window. Call it until none remain before
   * ending a resync.
   *
   * @return whether any were sent
   */
  public boolean sendFollowUps() throws ApiException, InterruptedException {
    boolean hasSent = false;
    Optional<Item> next = tracker.takeFollowUp();
    while (next.isPresent()) {
      hasSent = true;
      var unused = stream.put(next.get());
      next = tracker.takeFollowUp();
    }
    return hasSent;
  }

  private Malformed recordMalformed(Malformed malformed, EntryLocation location) {
    tracker.recordMalformed(malformed.lines(), location);
    return malformed;
  }

  /** Begins a resync; for {@code share}, see {@link FeedStream#reportSyncProgress}. */
  public void beginSync(Supplier<OptionalDouble> share) throws ApiException, InterruptedException {
    stream.reportSyncProgress(share);
    tracker.beginSync();
    put(Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build());
  }

  /** Ends the resync. An incomplete one removes nothing. */
  public void endSync(boolean isComplete) throws ApiException, InterruptedException {
    stream.reportSyncProgress(OptionalDouble::empty);
    put(Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(!isComplete)).build());
  }

  public void sendHeartbeat() throws ApiException, InterruptedException {
    put(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build());
  }

  /** Sends an item that is no lease update. */
  public void put(Item item) throws ApiException, InterruptedException {
    tracker.trackControlItem();
    var unused = stream.put(item);
  }
}
