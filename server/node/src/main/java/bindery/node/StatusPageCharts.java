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
            Series.rate("Exchanges received per second", () -> exchanges(replica)),
            Series.rate("Bindings sent per second", () -> stats.sum(LeasequeryCounter.BINDINGS)),
            Series.rate("Connections per second", () -> stats.sum(LeasequeryCounter.CONNECTIONS)),
            Series.gauge("Answers in progress", stats::answersInProgress),
            Series.rate("Raft log entries per second", () -> replica.status().applied().index()),
            Series.gauge("Disk write latency (ms)", () -> replica.status().disk().syncMillis())));
  }

  private static long exchanges(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.sources().stream().mapToLong(source -> view.observation(source).puts()).sum();
    }
  }
}
