package bindery.store.history;

import bindery.log.v1.LeasePeriod;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.HistoryKeys;
import bindery.store.row.MetaKey;
import java.util.Arrays;

/**
 * Searches the stored history for a client's Release or Decline. No other end shows that the client
 * has left: a copy of its server can delete or expire a lease that it still uses. Part of the
 * replicated rules.
 */
public final class RecordedReleases {
  private static final int RECORDS_MAX = 64;

  private RecordedReleases() {}

  /**
   * Returns true if the client has released or declined the lease since this time, or if that part
   * of the history is purged or too long to read.
   *
   * @param from the cluster time, in seconds since 2000
   */
  public static boolean mayInclude(RowReader reader, LeaseKey lease, Duid client, long from) {
    boolean hasEnded = from < MetaRowCodec.readNumber(reader, MetaKey.HISTORY_FROM);
    try (RowIterator index = HistoryIndex.rows(reader, HistoryKeys.INDEX_ROWS, lease, from)) {
      for (int count = 0; index.next(); count++) {
        if (count == RECORDS_MAX) {
          return true;
        }
        HistoryEntry entry = HistoryEntry.decode(HistoryIndex.record(reader, index.key()));
        if (Arrays.equals(
            entry.record().getPeriods().getClient().toByteArray(), client.octets().toArray())) {
          LeasePeriod.Reason reason =
              entry.periods().get(entry.leases().indexOf(lease)).getReason();
          hasEnded = reason == LeasePeriod.Reason.RELEASED || reason == LeasePeriod.Reason.DECLINED;
        }
      }
    }
    return hasEnded;
  }
}
