package bindery.admin;

import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import bindery.raft.Replica;
import bindery.v1.SyncProgress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Shows which sources are disconnected or behind, and how far their resyncs have come, across the
 * whole cluster. It is an immutable view of the last result of this node's {@link FeederTracker}.
 */
public final class FeederActivity {
  private final Map<Integer, SourceReport> reports = new HashMap<>();

  FeederActivity(NodeReport report) {
    report.getSourcesList().forEach(source -> reports.put(source.getId(), source));
  }

  public static FeederActivity of(Replica replica) {
    return new FeederActivity(replica.publishedReport());
  }

  public boolean isDisconnected(Source source) {
    return reportOf(source).getDisconnected();
  }

  /** Returns the lag of the source's slowest feeder; empty if no connected feeder reports one. */
  public OptionalLong lagMillis(Source source) {
    SourceReport report = reportOf(source);
    return report.hasLagMillis() ? OptionalLong.of(report.getLagMillis()) : OptionalLong.empty();
  }

  /** Returns the progress of the source's resync; empty if none is open or nothing is known yet. */
  public Optional<SyncProgress> sync(Source source) {
    SourceReport report = reportOf(source);
    // The caller's view of the store may be newer than the report.
    return report.hasSync() && SyncTracker.isOpen(source, report.getSync())
        ? Optional.of(report.getSync().getProgress())
        : Optional.empty();
  }

  private SourceReport reportOf(Source source) {
    return reports.getOrDefault(source.getId(), SourceReport.getDefaultInstance());
  }
}
