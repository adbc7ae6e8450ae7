package bindery.store.history;

import bindery.model.LeaseKey;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.HistoryKeys;

/** Searches the stored history for the end of a hold that has kept a lease. */
public final class RecordedHolds {
  private static final int RECORDS_MAX = 64;

  private RecordedHolds() {}

  /**
   * Returns true if the lease has left a hold after this time, because its server has reported it
   * or an operator has accepted the sweep. Returns false if that record has been purged.
   *
   * @param time the cluster time, in seconds since 2000
   */
  public static boolean hasEndedAfter(RowReader reader, LeaseKey lease, long time) {
    try (RowIterator index = HistoryIndex.rows(reader, HistoryKeys.INDEX_ROWS, lease, time + 1)) {
      for (int count = 0; count < RECORDS_MAX && index.next(); count++) {
        if (HistoryEntry.decode(HistoryIndex.record(reader, index.key())).record().hasOnHold()) {
          return true;
        }
      }
    }
    return false;
  }
}
