package bindery.store.history;

import bindery.model.LeaseKey;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;

/** Finds the history records of one lease through an index. */
final class HistoryIndex {
  private HistoryIndex() {}

  /**
   * Returns the lease's index rows, oldest first. The caller closes the iterator.
   *
   * @param from the cluster time of the first record, in seconds since 2000
   */
  static RowIterator rows(RowReader reader, KeyRange index, LeaseKey lease, long from) {
    return reader.range(
        ColumnFamily.HISTORY,
        HistoryKeys.index(index, lease, HistoryKeys.record(from, 0)),
        Keys.upperBound(HistoryKeys.indexPrefix(index, lease)));
  }

  /** Returns the record that an index row points to. A missing record is corruption. */
  static byte[] record(RowReader reader, byte[] indexKey) {
    byte[] row = reader.get(ColumnFamily.HISTORY, HistoryKeys.recordOf(indexKey));
    if (row == null) {
      throw Keys.corrupt("history index row", indexKey, "a history record for it");
    }
    return row;
  }
}
