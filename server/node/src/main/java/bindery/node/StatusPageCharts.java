package bindery.node;

import bindery.admin.MetricHistory;
import bindery.admin.MetricHistory.Series;
import bindery.leasequery.LeasequeryCounter;
import bindery.leasequery.LeasequeryStats;
import bindery.raft.Replica;
import bindery.store.StoreView;
import java.util.List;

/** Defines the time series that a node's status page plots. */
final class StatusPageCharts {
  private StatusPageCharts() {}

  static MetricHistory start(Replica replica, LeasequeryStats stats) {
    return MetricHistory.start(
        List.of(
            Series.rate("exchanges fed a second", () -> exchanges(replica)),
            Series.rate("bindings told a second", () -> stats.sum(LeasequeryCounter.BINDINGS)),
            Series.rate("connections a second", () -> stats.sum(LeasequeryCounter.CONNECTIONS)),
            Series.gauge("answers in progress", stats::answersInProgress),
            Series.rate("log entries a second", () -> replica.status().applied().index()),
            Series.gauge("a write to disk, ms", () -> replica.status().disk().syncMillis())));
  }

  private static long exchanges(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.sources().stream().mapToLong(source -> view.observation(source).puts()).sum();
    }
  }
}
