package bindery.store.tool;

import bindery.base.Plural;
import bindery.model.Bytes;
import bindery.store.history.HistoryEntry;
import bindery.store.model.StoreException;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import java.util.List;

/** Checks that every history record is readable and that the index by lease matches the records. */
final class HistoryVerifier {
  private HistoryVerifier() {}

  static void verify(PinnedSnapshot pinned, VerificationErrors errors, ContentHasher hasher) {
    long indexed = 0;
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.HISTORY, HistoryKeys.RECORDS)) {
      while (scan.next()) {
        byte[] key = scan.copyKey();
        byte[] row = scan.copyValue();
        hasher.addHistory(key, row);
        indexed += verifyRecord(pinned.reader(), key, row, errors);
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

  /**
   * Returns the keys of a record's index rows, or throws {@link StoreException} if it is
   * unreadable.
   */
  static List<byte[]> indexKeys(byte[] key, byte[] row) {
    HistoryEntry entry = HistoryEntry.decode(row);
    var unused = entry.formerBinding(); // decodes every field
    return entry.indexKeys(key);
  }

  /** Returns how many index rows of the record exist. */
  private static int verifyRecord(
      RowReader reader, byte[] key, byte[] row, VerificationErrors errors) {
    int indexed = 0;
    try {
      for (byte[] index : indexKeys(key, row)) {
        if (reader.get(ColumnFamily.HISTORY, index) != null) {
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
