package bindery.store.tool;

import bindery.model.Bytes;
import bindery.store.history.HistoryEntry;
import bindery.store.model.StoreException;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.util.Plural;

/** Checks that every history record is readable and that the index by lease matches the records. */
final class HistoryVerifier {
  private HistoryVerifier() {}

  static void verify(
      PinnedSnapshot pinned,
      VerificationErrors errors,
      ContentHasher hasher,
      IndexLookup indexes,
      SearchIndexVerifier searchIndex) {
    long indexed = 0;
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.HISTORY, HistoryKeys.RECORDS)) {
      while (scan.next()) {
        byte[] key = scan.copyKey();
        byte[] row = scan.copyValue();
        hasher.addHistory(key, row);
        indexed += verifyRecord(indexes, key, row, errors, searchIndex);
      }
    }
    long indexRows = 0;
    for (KeyRange index : HistoryKeys.INDEXES) {
      try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.HISTORY, index)) {
        while (scan.next()) {
          indexRows++;
        }
      }
    }
    if (indexRows != indexed) {
      errors.add(
          "the history index has "
              + Plural.of(indexRows - indexed, "row")
              + " without a history record");
    }
  }

  /** Decodes every field of a record, or throws {@link StoreException} if it is unreadable. */
  static HistoryEntry decodeFully(byte[] row) {
    HistoryEntry entry = HistoryEntry.decode(row);
    var unused = entry.formerBinding();
    return entry;
  }

  /** Returns how many index rows of the record exist. */
  private static int verifyRecord(
      IndexLookup indexes,
      byte[] key,
      byte[] row,
      VerificationErrors errors,
      SearchIndexVerifier searchIndex) {
    int indexed = 0;
    try {
      HistoryEntry entry = decodeFully(row);
      searchIndex.verify(key, entry);
      for (byte[] index : entry.indexKeys(key)) {
        if (indexes.has(ColumnFamily.HISTORY, index)) {
          indexed++;
        } else {
          errors.add(
              "history row "
                  + Bytes.wrap(key)
                  + ": missing from the history index for "
                  + HistoryKeys.lease(index));
        }
      }
    } catch (StoreException e) {
      errors.add("history row " + Bytes.wrap(key) + ": " + e.getMessage());
    }
    return indexed;
  }
}
