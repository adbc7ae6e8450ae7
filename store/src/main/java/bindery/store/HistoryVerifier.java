package bindery.store;

import bindery.model.Bytes;
import bindery.model.LeaseKey;
import java.util.Arrays;
import java.util.List;

/** Checks that every history record is readable and that the index by lease matches them. */
final class HistoryVerifier {
  private HistoryVerifier() {}

  /** Adds what is wrong to the findings, and every record to the hash. */
  static void verify(PinnedSnapshot pinned, Findings findings, ContentHash hash) {
    long indexed = 0;
    try (RangeScan scan = scan(pinned, HistoryKeys.RECORDS)) {
      while (scan.next()) {
        byte[] key = scan.copyKey();
        int size = scan.readValue(); // may replace the array
        byte[] row = Arrays.copyOf(scan.value(), size);
        hash.addHistory(key, row);
        indexed += verifyRecord(pinned.reader(), key, row, findings);
      }
    }
    long indexRows = 0;
    try (RangeScan scan = scan(pinned, HistoryKeys.INDEX_ROWS)) {
      while (scan.next()) {
        indexRows++;
      }
    }
    if (indexRows != indexed) {
      findings.add("history: " + (indexRows - indexed) + " index rows belong to no record");
    }
  }

  /** Returns how many index rows of the record exist. */
  private static int verifyRecord(RowReader rows, byte[] key, byte[] row, Findings findings) {
    int indexed = 0;
    try {
      HistoryEntry entry = HistoryEntry.decode(row);
      var unused = entry.formerBinding(); // decodes every field
      for (LeaseKey lease : entry.leases()) {
        if (rows.get(Family.HISTORY, HistoryKeys.index(lease, key)) != null) {
          indexed++;
        } else {
          findings.add("history row " + Bytes.wrap(key) + ": no index row for " + lease);
        }
      }
    } catch (StoreException e) {
      findings.add("history row " + Bytes.wrap(key) + ": " + e.getMessage());
    }
    return indexed;
  }

  private static RangeScan scan(PinnedSnapshot pinned, KeyRange range) {
    return new RangeScan(pinned, Family.HISTORY, true, RangeScan.READAHEAD_BYTES, List.of(range));
  }
}
