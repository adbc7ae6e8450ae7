package bindery.leasequery.stats;

import bindery.base.Timings;
import bindery.metric.CallbackMetrics;
import bindery.query.WithheldAnswerCounter;
import bindery.query.WithheldReason;
import bindery.wire.QueryType;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Holds the metrics that are exported as {@code bindery_leasequery_NAME}. Thread-safe. */
public final class LeasequeryStats {
  private static final int TYPE_MAX = QueryType.Assigned.CODE_MAX;

  private record QueryLabels(Transport transport, int type, QueryOutcome outcome) {}

  private final List<Consumer<CallbackMetrics>> declared = new ArrayList<>();
  private final Map<QueryLabels, AtomicLong> queries = new ConcurrentHashMap<>();
  private final Map<UdpDropReason, AtomicLong> udpDrops = new ConcurrentHashMap<>();

  public final LastQueries lastQueries = new LastQueries();

  /** The TCP answers in progress; at most connections times queries per connection. */
  public final Set<Supplier<AnswerProgress>> answers = ConcurrentHashMap.newKeySet();

  public final AtomicLong connectionsAccepted =
      counter("connections", "Leasequery connections accepted.");
  public final AtomicLong requestorsRejected =
      counter(
          "turned_away",
          "Connections rejected because the address is not in leasequery.requestors, or because the TLS"
              + " handshake or the certificate check failed.");
  public final AtomicLong proxyHeaderErrors =
      counter(
          "proxy_header_errors",
          "Connections rejected because a listed proxy sent no valid PROXY header, or because another"
              + " peer sent one.");
  public final AtomicLong queueFull =
      counter("over_cap", "Connections closed because the wait queue was full.");
  public final AtomicLong requestorShareUsed =
      counter(
          "over_requestor_cap",
          "Connections closed because their address had used its share of the wait queue.");
  public final AtomicLong queueReserved =
      counter(
          "kept_for_others",
          "Connections closed because the rest of the wait queue is reserved for others.");
  public final AtomicLong waitTimeouts =
      counter("wait_timeouts", "Connections closed because they waited longer than max-wait.");
  public final AtomicLong idleEvicted =
      counter(
          "idle_evicted", "Idle connections closed because more than max-connections were open.");
  public final AtomicLong emptyRepliesExceeded =
      counter(
          "guessed",
          "Connections closed after too many consecutive empty replies (max-empty-replies).");
  public final AtomicLong stalled =
      counter("stalled", "Connections closed because the requestor sent or read data too slowly.");
  public final AtomicLong idleClosed =
      counter(
          "idle_closed", "Connections closed because they were idle for longer than idle-timeout.");
  public final AtomicLong answerTimeouts =
      counter("over_time", "Answers terminated because they took longer than max-answer-time.");
  public final AtomicLong bindingsSent =
      counter("bindings", "Messages with client data sent over TCP.");
  public final AtomicLong bytesSent = counter("bytes", "Bytes of answers sent over TCP.");
  public final AtomicLong activeQueriesReceived =
      counter("active_queries", "Active leasequeries received, including refused ones.");
  public final AtomicLong udpLinksOmitted =
      counter(
          "udp_links_left_out",
          "Links omitted from UDP replies because they have no usable address of their own.");
  public final AtomicLong deferredQueries =
      gauge(
          "queries_held",
          "Queries waiting because their requestor has reached its limit of concurrent queries.");
  public final AtomicLong outputBytes =
      gauge("output_bytes", "Bytes of answers buffered in memory, waiting to be sent.");
  public final AtomicLong connectionsOpen =
      gauge("connections_open", "Open leasequery connections.");
  public final AtomicLong connectionsWaiting =
      gauge("connections_waiting", "Connections waiting for one of the max-connections slots.");
  public final AtomicLong slotsUsed =
      gauge(
          "slots_used",
          "Slots in use by connections that are being answered. The limit is max-connections.");
  public final AtomicLong activeQueries =
      gauge("active_open", "Open active leasequery subscriptions.");
  public final AtomicLong snapshotsPinned =
      gauge("snapshots_pinned", "Store snapshots held open by answers in progress.");
  public final AtomicLong udpQueries = gauge("udp_queries", "UDP queries in progress.");
  public final Timings slotWaits =
      timings(
          "slot_wait_seconds",
          "Time that a connection waited for one of the max-connections slots.");
  public final Timings firstByteTimes =
      timings(
          "first_octet_seconds",
          "Time from receiving a TCP query to writing the first byte of its answer to the socket.");
  public final Timings answerTimes =
      timings(
          "answer_seconds",
          "Time from receiving a TCP query to the end of its answer. Counts only complete answers.");

  private AtomicLong counter(String name, String help) {
    AtomicLong value = new AtomicLong();
    declared.add(metrics -> metrics.counter(name, help, value::get));
    return value;
  }

  private AtomicLong gauge(String name, String help) {
    AtomicLong value = new AtomicLong();
    declared.add(metrics -> metrics.gauge(name, help, value::get));
    return value;
  }

  private Timings timings(String name, String help) {
    Timings timings = new Timings();
    declared.add(metrics -> metrics.timings(name, help, timings));
    return timings;
  }

  /** Returns the counter of finished queries. All unknown query types count as type 0. */
  public AtomicLong queries(Transport transport, int type, QueryOutcome outcome) {
    return queries.computeIfAbsent(
        new QueryLabels(transport, type > 0 && type <= TYPE_MAX ? type : 0, outcome),
        labels -> new AtomicLong());
  }

  public AtomicLong udpDropped(UdpDropReason reason) {
    return udpDrops.computeIfAbsent(reason, unused -> new AtomicLong());
  }

  /** Returns the progress of the running answers, in no particular order. */
  public List<AnswerProgress> runningAnswers() {
    return answers.stream().map(Supplier::get).toList();
  }

  /** Exports all metrics, including the count of reads served without a quorum. */
  public void register(
      PrometheusRegistry registry, WithheldAnswerCounter withheld, LongSupplier staleReads) {
    CallbackMetrics metrics = new CallbackMetrics(registry, "bindery_leasequery_");
    declared.forEach(metric -> metric.accept(metrics));
    metrics.gauge("answers_open", "TCP answers in progress.", answers::size);
    metrics.counter(
        "stale_reads",
        "Reads served from the local store without a quorum.",
        staleReads::getAsLong);
    metrics.counters(
        "queries",
        "Finished leasequeries by transport, query type (0 if unknown) and outcome.",
        List.of("transport", "type", "outcome"),
        callback -> {
          for (Transport transport : Transport.values()) {
            for (int type = 0; type <= TYPE_MAX; type++) {
              for (QueryOutcome outcome : QueryOutcome.values()) {
                double count = queries(transport, type, outcome).doubleValue();
                callback.call(count, label(transport), String.valueOf(type), label(outcome));
              }
            }
          }
        });
    metrics.counters(
        "udp_dropped",
        "UDP datagrams dropped without a reply, by reason.",
        List.of("reason"),
        callback -> {
          for (UdpDropReason reason : UdpDropReason.values()) {
            callback.call(udpDropped(reason).doubleValue(), label(reason));
          }
        });
    metrics.counters(
        "withheld",
        "Queries that got an error status because an empty or incomplete answer could have been"
            + " wrong, by reason.",
        List.of("reason"),
        callback -> {
          for (WithheldReason reason : WithheldReason.values()) {
            callback.call((double) withheld.count(reason), label(reason));
          }
        });
  }

  static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
