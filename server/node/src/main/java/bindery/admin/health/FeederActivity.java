package bindery.admin.health;

import bindery.log.v1.Source;
import bindery.peer.v1.FailedIdQueries;
import bindery.peer.v1.NodeReport;
import bindery.peer.v1.SourceReport;
import bindery.raft.Replica;
import bindery.store.model.SourceMode;
import bindery.v1.SyncProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Shows which sources are disconnected or behind, and how far their resyncs have come, across the
 * whole cluster. It is an immutable view of the last result of this node's {@link FeederTracker}
 * and {@link IdQueryTracker}.
 */
public final class FeederActivity {
  private final Map<Integer, SourceReport> reports = new HashMap<>();
  private final FailedIdQueries failedIdQueries;

  public FeederActivity(NodeReport report) {
    failedIdQueries = report.getFailedIdQueries();
    report.getSourcesList().forEach(source -> reports.put(source.getId(), source));
  }

  public static FeederActivity of(Replica replica) {
    return new FeederActivity(replica.publishedReport());
  }

  public boolean isDisconnected(Source source) {
    return reportOf(source).getDisconnected();
  }

  /**
   * Returns true if there are long-running sources, and each of them is disconnected or silent.
   * One-time imports do not count, because no updates are expected from them.
   */
  boolean haveAllStopped(List<Source> sources, Predicate<Source> isSilent) {
    List<Source> longRunning = sources.stream().filter(this::isLongRunning).toList();
    return !longRunning.isEmpty()
        && longRunning.stream().allMatch(isSilent.or(this::isDisconnected));
  }

  // The store has no flag below level 5, and there is no report just after a start.
  private boolean isLongRunning(Source source) {
    return SourceMode.isLongRunning(source) || reportOf(source).getLongRunning();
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

  /** Returns the requestors that need IDs which the sources may not supply. */
  FailedIdQueries failedIdQueries() {
    return failedIdQueries;
  }

  private SourceReport reportOf(Source source) {
    return reports.getOrDefault(source.getId(), SourceReport.getDefaultInstance());
  }
}
