package bindery.admin.metrics;

import bindery.metric.CallbackMetrics;
import bindery.peer.v1.StoreState;
import bindery.raft.Replica;
import bindery.raft.StoreScrubber;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Exports the results of the store's scrubs and repairs. */
public final class ScrubMetrics {
  private ScrubMetrics() {}

  public static void register(
      PrometheusRegistry registry, Replica replica, StoreScrubber scrubber) {
    CallbackMetrics metrics = new CallbackMetrics(registry, "bindery_");
    metrics.gauge(
        "store_scrub_timestamp_seconds",
        "Time at which this node last verified all checksums of its store; 0 if not since it started.",
        scrubber::scrubbedSeconds);
    metrics.gauge(
        "store_damaged",
        "1 if this node's store is damaged and waits for a repair, otherwise 0.",
        () -> replica.storeHealth().state() == StoreState.INTACT ? 0 : 1);
    metrics.gauge(
        "store_compare_timestamp_seconds",
        "Time at which this node last compared its hash with another member's; 0 if not since it started.",
        scrubber::comparedSeconds);
    metrics.gauge(
        "store_hash_mismatch",
        "1 if another member had another hash in the last scrub, otherwise 0.",
        () -> scrubber.isMismatched() ? 1 : 0);
    metrics.gauge(
        "store_repair_timestamp_seconds",
        "Time at which this node last replaced a damaged store; 0 if not within 30 days.",
        replica::lastRepairSeconds);
  }
}
