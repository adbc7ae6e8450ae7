package bindery.store;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks for which times the stored history is complete. Times are seconds since 2000.
 *
 * <p>History starts when the cluster reaches {@link Schema#LEVEL_OF_HISTORY}, and the purge moves
 * that start. A restore or recovery leaves a gap: from the last entry of the restored data to the
 * first entry of the new cluster.
 */
final class HistoryCoverage {
  private static final long OPEN = Long.MAX_VALUE;

  private HistoryCoverage() {}

  /** Returns true if no record is missing from that time until the time of the rows. */
  static boolean isCompleteSince(RowReader rows, long time) {
    List<Long> gaps = MetaRow.readNumbers(rows, MetaKey.HISTORY_GAPS);
    return time >= MetaRow.readNumber(rows, MetaKey.HISTORY_FROM)
        && (gaps.isEmpty() || time > gaps.get(gaps.size() - 1));
  }

  /** Returns the first second in which every change is applied by this entry or a later one. */
  static long firstWholeSecond(RowReader rows, ClusterTime entry) {
    boolean wasNeverFed = MetaRow.readNumber(rows, MetaKey.SOURCE_ID) == 0;
    return entry.second() + (wasNeverFed ? 0 : 1);
  }

  /** Moves the start of the history forward to that time. */
  static void advance(RowReader rows, RowBatch batch, long time) {
    if (time > MetaRow.readNumber(rows, MetaKey.HISTORY_FROM)) {
      batch.put(Family.META, MetaKey.HISTORY_FROM.octets(), MetaRow.number(time));
    }
  }

  /** Opens a gap at the last applied entry. */
  static void openGap(RowReader rows, RowBatch batch) {
    List<Long> gaps = new ArrayList<>(MetaRow.readNumbers(rows, MetaKey.HISTORY_GAPS));
    if (!endsOpen(gaps)) {
      gaps.add(new ClusterTime(MetaRow.readNumber(rows, MetaKey.CLUSTER_TIME)).second());
      gaps.add(OPEN);
      batch.put(Family.META, MetaKey.HISTORY_GAPS.octets(), MetaRow.numbers(gaps));
    }
  }

  /** Closes the open gap, if there is one, at the time of this entry. */
  static void closeGap(RowReader rows, RowBatch batch, ClusterTime entry) {
    List<Long> gaps = MetaRow.readNumbers(rows, MetaKey.HISTORY_GAPS);
    if (endsOpen(gaps)) {
      List<Long> closed = new ArrayList<>(gaps);
      closed.set(closed.size() - 1, entry.second());
      batch.put(Family.META, MetaKey.HISTORY_GAPS.octets(), MetaRow.numbers(closed));
    }
  }

  private static boolean endsOpen(List<Long> gaps) {
    return !gaps.isEmpty() && gaps.get(gaps.size() - 1) == OPEN;
  }
}
