package bindery.store.apply.clock;

import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.store.history.HistoryCoverage;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.source.SourceGapLog;
import java.util.List;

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
      List<Source.Builder> sources,
      ClusterTime now,
      ClusterTime wrongFrom) {
    long millis = now.unixMillis();
    long seconds = now.unixSeconds();
    for (Source.Builder source : sources) {
      source
          .setLastItemMillis(Math.min(source.getLastItemMillis(), millis))
          .setUncoveredSince(Math.min(source.getUncoveredSince(), seconds));
      for (Feeder.Builder feeder : source.getFeedersBuilderList()) {
        feeder
            .setLastItemMillis(Math.min(feeder.getLastItemMillis(), millis))
            .setMissingSince(Math.min(feeder.getMissingSince(), seconds))
            .setReplayBegan(Math.min(feeder.getReplayBegan(), seconds));
        if (feeder.getCoverage().getAccountedUntil() > seconds) {
          feeder.getCoverageBuilder().setAccountedUntil(seconds);
        }
      }
    }
    SourceGapLog.rewind(reader, batch, now);
    HistoryCoverage.rewind(reader, batch, wrongFrom.second(), now.second());
  }
}
