package bindery.store.tool;

import bindery.store.history.HistoryEntry;
import bindery.store.model.StoreException;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowBatch;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.store.row.MetaKey;
import bindery.store.row.SearchIndexKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Deletes unreadable history records, and rebuilds the indexes of the history from the others.
 *
 * <p>A record is lost if it is unreadable, or if only its index rows exist. Its key shows when its
 * periods ended, but not when they began. So all history up to the newest lost record becomes a
 * gap, in which lookups still show the remaining periods but never answer "nobody". Times are
 * seconds since 2000.
 */
final class HistoryRebuilder {
  // Every key of the history ends with the time and the serial number of its record.
  private static final int SUFFIX_BYTES = 2 * Long.BYTES;

  private final RocksDbHandle database;
  private final long now;
  private final boolean hasSearchIndex;
  private OptionalLong lostUntil = OptionalLong.empty();

  HistoryRebuilder(RocksDbHandle database, long now) {
    this.database = database;
    this.now = now;
    hasSearchIndex = database.reader().rules().indexesSearchKeys();
  }

  /** Returns the end of the gap; empty if no record was lost. */
  OptionalLong rebuild() {
    for (KeyRange index : HistoryKeys.INDEXES) {
      RowRewriter.rewrite(
          database, ColumnFamily.HISTORY, index, (key, row, batch) -> deleteIndexRow(key, batch));
    }
    RowRewriter.deleteAll(database, ColumnFamily.HISTORY, SearchIndexKeys.RECORD_ROWS);
    RowRewriter.rewrite(database, ColumnFamily.HISTORY, HistoryKeys.RECORDS, this::indexOrDelete);
    lostUntil.ifPresent(this::addGap);
    return lostUntil;
  }

  private void deleteIndexRow(byte[] key, RowBatch batch) {
    batch.delete(ColumnFamily.HISTORY, key);
    if (key.length > SUFFIX_BYTES) {
      long serial = ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
      if (database.reader().get(ColumnFamily.HISTORY, HistoryKeys.record(time(key), serial))
          == null) {
        noteLoss(key);
      }
    }
  }

  private void indexOrDelete(byte[] key, byte[] row, RowBatch batch) {
    try {
      HistoryEntry entry = HistoryVerifier.decodeFully(row);
      entry.indexKeys(key).forEach(index -> batch.put(ColumnFamily.HISTORY, index));
      if (hasSearchIndex) {
        entry.searchKeys(key).forEach(index -> batch.put(ColumnFamily.HISTORY, index));
      }
    } catch (StoreException e) {
      batch.delete(ColumnFamily.HISTORY, key);
      noteLoss(key);
    }
  }

  private long time(byte[] key) {
    return key.length > SUFFIX_BYTES
        ? ByteBuffer.wrap(key).getLong(key.length - SUFFIX_BYTES)
        : now;
  }

  private void noteLoss(byte[] key) {
    lostUntil = OptionalLong.of(Math.max(lostUntil.orElse(0), Math.min(now, time(key))));
  }

  // The new gap is inserted at the front of the list, because an open gap must stay the last one.
  private void addGap(long until) {
    long from = MetaRowCodec.readNumber(database.reader(), MetaKey.HISTORY_FROM);
    List<Long> gaps = new ArrayList<>(List.of(Math.min(from, until), until));
    gaps.addAll(MetaRowCodec.readNumbers(database.reader(), MetaKey.HISTORY_GAPS));
    RowBatch batch = database.newBatch();
    batch.put(MetaKey.HISTORY_GAPS, gaps);
    database.write(batch);
  }
}
