package bindery.leasequery;

import bindery.metric.ReadMetrics;
import bindery.query.Withheld;
import bindery.query.WithheldAnswers;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/** The metrics of the leasequery front: read from its counters when they are asked for. */
public final class LeasequeryMetrics {
  private LeasequeryMetrics() {}

  /**
   * Registers all of them.
   *
   * @param staleReads how many reads were let through without a majority
   */
  public static void register(
      PrometheusRegistry registry,
      LeasequeryStats stats,
      WithheldAnswers withheld,
      LongSupplier staleReads) {
    ReadMetrics own = new ReadMetrics(registry, "bindery_leasequery_");
    for (FrontCount what : FrontCount.values()) {
      own.counter(what.metric(), what.help(), () -> stats.sum(what));
    }
    own.counters(
        "queries",
        "Queries by what they came by, type (0: not known) and outcome.",
        List.of("transport", "type", "outcome"),
        callback -> {
          call(callback, Transport.TCP, stats.queries());
          call(callback, Transport.UDP, stats.datagrams().queries());
        });
    own.counters(
        "udp_dropped",
        "Datagrams that got no reply.",
        List.of("reason"),
        callback -> {
          for (DatagramDrop reason : DatagramDrop.values()) {
            callback.call(
                (double) stats.datagrams().dropped(reason), reason.name().toLowerCase(Locale.ROOT));
          }
        });
    own.gauge("udp_queries", "Queries by UDP in work now.", stats.datagrams()::inWork);
    own.counters(
        "withheld",
        "Answers not given, since they might be wrongly taken for \"there is nothing\".",
        List.of("reason"),
        callback -> {
          for (Withheld reason : Withheld.values()) {
            callback.call((double) withheld.count(reason), reason.name().toLowerCase(Locale.ROOT));
          }
        });
    own.counter("stale_reads", "Reads let through without a majority.", staleReads::getAsLong);
    own.gauge("queries_held", "Queries waiting for others of theirs.", stats::queriesHeld);
    own.gauge("output_bytes", "Octets of answers in memory now.", stats::outputBytes);
    own.gauge("connections_open", "Connections open now.", stats::connections);
    own.gauge("connections_waiting", "Connections waiting for a slot.", stats::connectionsWaiting);
    own.gauge("slots_used", "Connections being answered, of max-connections.", stats::slotsUsed);
    own.timings(
        "slot_wait_seconds", "Time that a connection waited for a slot.", stats.slotWaits());
    own.gauge("active_open", "Active queries answered now.", stats::activeQueries);
    own.gauge("answers_open", "Answers in progress now.", stats::answersInProgress);
    own.timings(
        "first_octet_seconds",
        "From a query by TCP to the first octet of its answer that a socket took.",
        stats.firstOctets());
    own.timings(
        "answer_seconds",
        "From a query by TCP to the end of its answer, of those answered in full.",
        stats.answered());
    own.gauge("snapshots_pinned", "Snapshots held by answers.", stats::snapshotsPinned);
  }

  private static void call(
      CounterWithCallback.Callback callback, Transport transport, QueryCounts counts) {
    for (int type = 0; type < QueryCounts.TYPES; type++) {
      for (Outcome outcome : Outcome.values()) {
        callback.call(
            (double) counts.count(type, outcome),
            transport.text(),
            String.valueOf(type),
            outcome.name().toLowerCase(Locale.ROOT));
      }
    }
  }
}
