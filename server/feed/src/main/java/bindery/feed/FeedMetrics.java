package bindery.feed;

import bindery.base.Timings;
import bindery.metric.CallbackMetrics;
import bindery.v1.ItemResult;
import bindery.v1.ItemWarning;
import bindery.v1.RejectReason;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Records the feed's Prometheus metrics. Thread-safe. */
final class FeedMetrics {
  private final Counter items;
  private final Counter entries;
  private final Counter segments;
  private final Counter unchanged;
  private final Gauge sessions;
  private final Counter rejects;
  private final Counter warnings;
  private final Timings ackLatency = new Timings();
  private final CallbackMetrics callbacks;

  FeedMetrics(PrometheusRegistry registry) {
    items =
        Counter.builder()
            .name("bindery_feed_items_total")
            .help("Feed items acknowledged to feeders, by outcome.")
            .labelNames("outcome")
            .register(registry);
    entries =
        Counter.builder()
            .name("bindery_feed_entries_total")
            .help("Raft log entries proposed for feed items.")
            .register(registry);
    segments =
        Counter.builder()
            .name("bindery_feed_pieces_total")
            .help(
                "Segments of feed batches proposed in Raft log entries. Exceeds the number of"
                    + " entries when several batches share an entry.")
            .register(registry);
    unchanged =
        Counter.builder()
            .name("bindery_feed_unchanged_total")
            .help(
                "Exchanges of resyncs that changed nothing, so that only their lease keys were replicated.")
            .register(registry);
    sessions =
        Gauge.builder()
            .name("bindery_feed_sessions")
            .help("Feed streams currently open on this node.")
            .register(registry);
    rejects =
        Counter.builder()
            .name("bindery_feed_rejects_total")
            .help("Feed items rejected, by reason.")
            .labelNames("reason")
            .register(registry);
    warnings =
        Counter.builder()
            .name("bindery_feed_warnings_total")
            .help(
                "Feed items with an invalid part that was ignored, such as an empty remote-ID, by"
                    + " reason.")
            .labelNames("reason")
            .register(registry);
    // Start the series at zero, or alerts would miss the first increase.
    items.initLabelValues("accepted");
    for (RejectReason reason : RejectReason.values()) {
      if (reason != RejectReason.UNRECOGNIZED) {
        rejects.initLabelValues(reason.name().toLowerCase(Locale.ROOT));
      }
    }
    callbacks = new CallbackMetrics(registry, "bindery_feed_");
    callbacks.timings(
        "acknowledge_seconds",
        "Time from receiving a batch of updates from a feeder to acknowledging it, in seconds.",
        ackLatency);
  }

  void registerPendingBytes(LongSupplier bytes) {
    callbacks.gauge(
        "held_bytes", "Bytes received from feeders and not yet acknowledged.", bytes::getAsLong);
  }

  void recordProposal(int segmentCount) {
    entries.inc();
    segments.inc(segmentCount);
  }

  void recordAck(long count, Iterable<ItemResult> results, long nanos) {
    ackLatency.add(nanos);
    long withResult = 0;
    for (ItemResult result : results) {
      items.labelValues(result.getOutcome().name().toLowerCase(Locale.ROOT)).inc();
      if (result.getOutcome() == ItemResult.Outcome.REJECTED) {
        rejects.labelValues(result.getReason().name().toLowerCase(Locale.ROOT)).inc();
      }
      withResult++;
    }
    items.labelValues("accepted").inc(Math.max(0, count - withResult));
  }

  void recordUnchanged(long count) {
    unchanged.inc(count);
  }

  void recordWarning(ItemWarning warning) {
    warnings.labelValues(warning.getReason().name().toLowerCase(Locale.ROOT)).inc();
  }

  void sessionOpened() {
    sessions.inc();
  }

  void sessionClosed() {
    sessions.dec();
  }
}
