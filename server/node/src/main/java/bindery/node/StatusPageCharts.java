package bindery.node;

import bindery.console.MetricHistory;
import bindery.console.MetricHistory.Series;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.raft.Replica;
import bindery.store.StoreView;
import java.util.List;

/** Defines the time series that a node's console plots. */
final class StatusPageCharts {
  private StatusPageCharts() {}

  static MetricHistory start(Replica replica, LeasequeryStats stats) {
    return MetricHistory.start(
        List.of(
            Series.rate("Exchanges received per second", "exchanges/s", () -> exchanges(replica)),
            Series.rate("Bindings sent per second", "bindings/s", () -> stats.bindingsSent.get()),
            Series.rate(
                "Connections per second", "connections/s", () -> stats.connectionsAccepted.get()),
            Series.gauge("Answers in progress", "answers", stats.answers::size),
            Series.rate(
                "Raft log entries per second",
                "entries/s",
                () -> replica.status().applied().index()),
            Series.gauge(
                "Disk write latency (ms)", "ms", () -> replica.status().disk().syncMillis())));
  }

  private static long exchanges(Replica replica) {
    try (StoreView view = replica.store().view()) {
      return view.sources().stream().mapToLong(source -> view.observation(source).puts()).sum();
    }
  }
}
