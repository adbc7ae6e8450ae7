package bindery.store.history;

import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history records from a given time on, oldest first.
 *
 * <p>One thread at a time. Holds its snapshot until the caller closes it.
 */
public final class HistoryCursor implements AutoCloseable {
  private final PinnedSnapshot pinned;
  private final @Nullable RowIterator stored;
  private final Iterator<byte[]> buffered;
  private boolean closed;

  private HistoryCursor(
      PinnedSnapshot pinned, @Nullable RowIterator stored, List<byte[]> buffered) {
    pinned.retain();
    this.pinned = pinned;
    this.stored = stored;
    this.buffered = buffered.iterator();
  }

  /** Opens a cursor over a snapshot that the caller holds; empty if records may be missing. */
  public static Optional<HistoryCursor> open(PinnedSnapshot pinned, long since) {
    RowReader reader = pinned.reader();
    if (!MetaRowCodec.readRules(reader).storesHistory()) {
      return HistoryBuffer.attachedTo(reader.database())
          .since(since)
          .map(records -> new HistoryCursor(pinned, null, records));
    }
    if (!HistoryCoverage.isCompleteSince(reader, since)) {
      return Optional.empty();
    }
    RowIterator stored =
        reader.range(ColumnFamily.HISTORY, HistoryKeys.record(since, 0), HistoryKeys.recordsEnd());
    return Optional.of(new HistoryCursor(pinned, stored, List.of()));
  }

  /** Returns the next record, or null at the end. Throws {@link StoreException} if unreadable. */
  public @Nullable HistoryEntry next() {
    if (stored != null) {
      return stored.next() ? HistoryEntry.decode(stored.value()) : null;
    }
    return buffered.hasNext() ? HistoryEntry.decode(buffered.next()) : null;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      if (stored != null) {
        stored.close();
      }
      pinned.release();
    }
  }
}
