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
 * Searches the stored history for the end of a grant that a server has reported, unlike an end that
 * the cluster has inferred. Part of the replicated rules from level 10 on.
 */
public final class ReportedEnds {
  private static final int RECORDS_MAX = 64;

  private ReportedEnds() {}

  /**
   * Returns true if a server has reported an end of the client's lease since this time, or if that
   * part of the history is purged or too long to read.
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
          hasEnded = isReported(entry.periods().get(entry.leases().indexOf(lease)).getReason());
        }
      }
    }
    return hasEnded;
  }

  private static boolean isReported(LeasePeriod.Reason reason) {
    return switch (reason) {
      case RELEASED, DECLINED, EXPIRED, REMOVED, ENDED -> true;
      case REASSIGNED,
          MOVED,
          REHOMED,
          SWEPT,
          SOURCE_REMOVED,
          UPDATED,
          REASON_UNSPECIFIED,
          UNRECOGNIZED ->
          false;
    };
  }
}
