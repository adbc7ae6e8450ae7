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
        "Finished leasequeries by transport, query type (0 if unknown) and outcome.",
        List.of("transport", "type", "outcome"),
        callback -> {
          collectQueryCounts(callback, Transport.TCP, stats.queries());
          collectQueryCounts(callback, Transport.UDP, stats.udp().queries());
        });
    metrics.counters(
        "udp_dropped",
        "UDP datagrams dropped without a reply, by reason.",
        List.of("reason"),
        callback -> {
          for (UdpDropReason reason : UdpDropReason.values()) {
            callback.call(
                (double) stats.udp().dropped(reason), reason.name().toLowerCase(Locale.ROOT));
          }
        });
    metrics.gauge("udp_queries", "UDP queries in progress.", stats.udp()::inFlight);
    metrics.counters(
        "withheld",
        "Queries that got an error status because an empty or incomplete answer could have been"
            + " wrong, by reason.",
        List.of("reason"),
        callback -> {
          for (WithheldReason reason : WithheldReason.values()) {
            callback.call((double) withheld.count(reason), reason.name().toLowerCase(Locale.ROOT));
          }
        });
    metrics.counter(
        "stale_reads",
        "Reads served from the local store without a quorum.",
        staleReads::getAsLong);
    metrics.gauge(
        "queries_held",
        "Queries waiting because their requestor has reached its limit of concurrent queries.",
        stats::deferredQueries);
    metrics.gauge(
        "output_bytes",
        "Bytes of answers buffered in memory, waiting to be sent.",
        stats::outputBytes);
    metrics.gauge("connections_open", "Open leasequery connections.", stats::connections);
    metrics.gauge(
        "connections_waiting",
        "Connections waiting for one of the max-connections slots.",
        stats::connectionsWaiting);
    metrics.gauge(
        "slots_used",
        "Slots in use by connections that are being answered. The limit is max-connections.",
        stats::slotsUsed);
    metrics.timings(
        "slot_wait_seconds",
        "Time that a connection waited for one of the max-connections slots.",
        stats.slotWaits());
    metrics.gauge("active_open", "Open active leasequery subscriptions.", stats::activeQueries);
    metrics.gauge("answers_open", "TCP answers in progress.", stats::answersInProgress);
    metrics.timings(
        "first_octet_seconds",
        "Time from receiving a TCP query to writing the first byte of its answer to the socket.",
        stats.firstByteTimes());
    metrics.timings(
        "answer_seconds",
        "Time from receiving a TCP query to the end of its answer. Counts only complete answers.",
        stats.answerTimes());
    metrics.gauge(
        "snapshots_pinned",
        "Store snapshots held open by answers in progress.",
        stats::snapshotsPinned);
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
