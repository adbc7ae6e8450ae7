package bindery.store;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import java.util.Arrays;
import java.util.List;

/** Counts the history records that the purge would delete under another retention. */
public final class HistoryCounter {
  private HistoryCounter() {}

  /** Returns how many records are older than this, at most {@code limit}. Blocks while it scans. */
  public static long countOlderThan(StoreView view, long seconds, long limit) {
    byte[] end = HistoryKeys.record(view.clusterTime().second() - seconds, 0);
    PinnedSnapshot pinned = view.pin();
    try (RangeScan scan =
        new RangeScan(pinned, ColumnFamily.HISTORY, true, 0, List.of(HistoryKeys.RECORDS))) {
      long count = 0;
      while (count < limit && scan.next() && Arrays.compareUnsigned(scan.copyKey(), end) < 0) {
        count++;
      }
      return count;
    } finally {
      pinned.release();
    }
  }
}
