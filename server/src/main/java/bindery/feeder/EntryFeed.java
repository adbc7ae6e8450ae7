package bindery.feeder;

import bindery.api.ApiException;
import bindery.feeder.FeedEntry.Fault;
import bindery.feeder.FeedEntry.LeftOut;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FeedTally.Place;
import bindery.v1.Alive;
import bindery.v1.BeginSync;
import bindery.v1.EndSync;
import bindery.v1.Item;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a source on their way to a stream, with the syncs that they are part of; a tally
 * follows what becomes of them. One thread.
 */
public final class EntryFeed {
  private final FeedStream stream;
  private final FeedTally tally;

  /** Over a stream that tells that tally what it acknowledges. */
  public EntryFeed(FeedStream stream, FeedTally tally) {
    this.stream = stream;
    this.tally = tally;
  }

  /**
   * Puts what an entry says. Blocks while the stream's window is full.
   *
   * @param place where it stood
   * @return why it cannot be fed; null if it can, or is left out or skipped
   * @throws ApiException as {@link FeedStream#put}
   */
  public @Nullable Fault put(FeedEntry entry, Place place)
      throws ApiException, InterruptedException {
    var unusedNews = putLost();
    if (entry instanceof LeftOut leftOut) {
      tally.leftOut(leftOut, place);
      return null;
    }
    if (entry instanceof Skipped skipped) {
      tally.skipped(skipped, place);
      return null;
    }
    if (entry instanceof Update update) {
      Item item = item(update);
      int bytes = item.getSerializedSize();
      if (bytes <= FeedStream.ITEM_BYTES_MAX) {
        tally.putting(update, bytes, place);
        var unused = stream.put(item);
        return null;
      }
      return refuse(
          new Fault(
              update.lines(),
              FeedTally.lease(update),
              "an exchange of "
                  + bytes
                  + " octets (expected at most "
                  + FeedStream.ITEM_BYTES_MAX
                  + ")"),
          place);
    }
    return refuse((Fault) entry, place);
  }

  static Item item(Update update) {
    return Item.newBuilder().setExchange(update.exchange()).build();
  }

  /**
   * Asks what became of entries that were applied before their acknowledgement was lost, as far as
   * there is room. To be called until there are none, before a sync is ended.
   *
   * @return whether there were any
   */
  public boolean putLost() throws ApiException, InterruptedException {
    boolean isAny = false;
    Optional<Item> next = tally.puttingLost();
    while (next.isPresent()) {
      isAny = true;
      var unused = stream.put(next.get());
      next = tally.puttingLost();
    }
    return isAny;
  }

  private Fault refuse(Fault fault, Place place) {
    tally.malformed(fault.lines(), place);
    return fault;
  }

  /** Begins a full resync: what is not put until its end is let go of then. */
  public void beginSync() throws ApiException, InterruptedException {
    tally.beginSync();
    put(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build());
  }

  /** Ends it; one that could not tell everything lets go of nothing. */
  public void endSync(boolean isComplete) throws ApiException, InterruptedException {
    put(Item.newBuilder().setEndSync(EndSync.newBuilder().setIncomplete(!isComplete)).build());
  }

  /** Says that the source's server answers. */
  void alive() throws ApiException, InterruptedException {
    put(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build());
  }

  private void put(Item item) throws ApiException, InterruptedException {
    tally.puttingNone();
    var unused = stream.put(item);
  }
}
