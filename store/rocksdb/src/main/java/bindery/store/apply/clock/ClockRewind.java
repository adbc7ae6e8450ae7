package bindery.store.apply.clock;

import bindery.store.history.HistoryCoverage;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.source.SourceGapLog;
import bindery.store.source.SourceRecord;
import bindery.store.source.SourceTable;

/**
 * Removes future times from the sources and the history's bounds when cluster time is set back.
 * Leases need no repair, because their times come from the sources' clocks.
 */
final class ClockRewind {
  private ClockRewind() {}

  /**
   * Changes the sources, which the caller writes, and the other rows.
   *
   * @param wrongFrom the history is unknown from this time until now
   */
  static void apply(
      RowReader reader,
      RowBatch batch,
      SourceTable sources,
      ClusterTime now,
      ClusterTime wrongFrom) {
    sources.all().forEach(SourceRecord::rewind);
    SourceGapLog.rewind(reader, batch, now);
    HistoryCoverage.rewind(reader, batch, wrongFrom.second(), now.second());
  }
}
