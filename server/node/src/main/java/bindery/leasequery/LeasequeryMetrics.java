package bindery.leasequery;

import bindery.metric.CallbackMetrics;
import bindery.query.WithheldAnswerCounter;
import bindery.query.WithheldReason;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/** Registers the leasequery server's Prometheus metrics, which read its counters at scrape time. */
public final class LeasequeryMetrics {
  private LeasequeryMetrics() {}

  /**
   * Registers all metrics.
   *
   * @param staleReads counts the reads served without a quorum
   */
  public static void register(
      PrometheusRegistry registry,
      LeasequeryStats stats,
      WithheldAnswerCounter withheld,
      LongSupplier staleReads) {
    CallbackMetrics metrics = new CallbackMetrics(registry, "bindery_leasequery_");
    for (LeasequeryCounter counter : LeasequeryCounter.values()) {
      metrics.counter(counter.metricName(), counter.help(), () -> stats.sum(counter));
    }
    metrics.counters(
        "queries",
        "Queries by what they came by, type (0: not known) and outcome.",
        List.of("transport", "type", "outcome"),
        callback -> {
          collectQueryCounts(callback, Transport.TCP, stats.queries());
          collectQueryCounts(callback, Transport.UDP, stats.udp().queries());
        });
    metrics.counters(
        "udp_dropped",
        "Datagrams that got no reply.",
        List.of("reason"),
        callback -> {
          for (UdpDropReason reason : UdpDropReason.values()) {
            callback.call(
                (double) stats.udp().dropped(reason), reason.name().toLowerCase(Locale.ROOT));
          }
        });
    metrics.gauge("udp_queries", "Queries by UDP in work now.", stats.udp()::inFlight);
    metrics.counters(
        "withheld",
        "Answers not given, since they might be wrongly taken for \"there is nothing\".",
        List.of("reason"),
        callback -> {
          for (WithheldReason reason : WithheldReason.values()) {
            callback.call((double) withheld.count(reason), reason.name().toLowerCase(Locale.ROOT));
          }
        });
    metrics.counter("stale_reads", "Reads let through without a majority.", staleReads::getAsLong);
    metrics.gauge("queries_held", "Queries waiting for others of theirs.", stats::deferredQueries);
    metrics.gauge("output_bytes", "Octets of answers in memory now.", stats::outputBytes);
    metrics.gauge("connections_open", "Connections open now.", stats::connections);
    metrics.gauge(
        "connections_waiting", "Connections waiting for a slot.", stats::connectionsWaiting);
    metrics.gauge(
        "slots_used", "Connections being answered, of max-connections.", stats::slotsUsed);
    metrics.timings(
        "slot_wait_seconds", "Time that a connection waited for a slot.", stats.slotWaits());
    metrics.gauge("active_open", "Active queries answered now.", stats::activeQueries);
    metrics.gauge("answers_open", "Answers in progress now.", stats::answersInProgress);
    metrics.timings(
        "first_octet_seconds",
        "From a query by TCP to the first octet of its answer that a socket took.",
        stats.firstByteTimes());
    metrics.timings(
        "answer_seconds",
        "From a query by TCP to the end of its answer, of those answered in full.",
        stats.answerTimes());
    metrics.gauge("snapshots_pinned", "Snapshots held by answers.", stats::snapshotsPinned);
  }

  private static void collectQueryCounts(
      CounterWithCallback.Callback callback, Transport transport, QueryCounts counts) {
    for (int type = 0; type < QueryCounts.TYPES; type++) {
      for (QueryOutcome outcome : QueryOutcome.values()) {
        callback.call(
            (double) counts.count(type, outcome),
            transport.label(),
            String.valueOf(type),
            outcome.name().toLowerCase(Locale.ROOT));
      }
    }
  }
}
