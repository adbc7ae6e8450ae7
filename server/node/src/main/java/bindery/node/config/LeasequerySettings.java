package bindery.node.config;

import bindery.leasequery.PlannedStop;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.RequestorRule;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** Declares the options of the {@code leasequery} section, in sample file order. */
public final class LeasequerySettings {
  static final SettingGroup GROUP = new SettingGroup();

  private static final String OUTPUT_MEMORY_MIN =
      (LeasequeryLimits.OUTPUT_BYTES_PER_QUERY_MIN >> 10) + "KiB";

  public static final Setting<InetSocketAddress> LISTEN =
      GROUP.of(
          "leasequery.listen",
          SettingType.LISTEN_ADDRESS,
          "[::]:547",
          "Address for bulk leasequery over TCP (RFC 5460). A port below 1024 requires"
              + " CAP_NET_BIND_SERVICE. With no configuration file, members or requestors, the"
              + " default is 127.0.0.1:547.");

  public static final Setting<InetSocketAddress> TLS_LISTEN =
      GROUP.withoutDefault(
          "leasequery.tls-listen",
          SettingType.LISTEN_ADDRESS,
          "[::]:5473",
          "Additional address for leasequery over TLS (without STARTTLS). Requires the tls "
              + "section. Requestors must be listed, and present a relay, viewer, operator or "
              + "node certificate.");

  public static final Setting<InetSocketAddress> UDP_LISTEN =
      GROUP.withoutDefault(
          "leasequery.udp-listen",
          SettingType.SPECIFIC_LISTEN_ADDRESS,
          "[2001:db8::547]:547",
          "Address for leasequery over UDP (RFC 5007). It cannot be [::], because replies "
              + "are sent from it. Disabled if unset.");

  public static final Setting<Boolean> UDP_RELAYED =
      GROUP.of(
          "leasequery.udp-relayed",
          SettingType.BOOLEAN,
          "false",
          "Answers UDP queries that were forwarded by a relay. leasequery.requestors then checks"
              + " only the nearest relay, not the original requestor.");

  public static final Setting<Integer> UDP_MAX_QUERIES =
      GROUP.of(
          "leasequery.udp-max-queries",
          SettingType.LIMIT,
          "256",
          "Limit of concurrent UDP queries. Further queries are dropped, and the"
              + " requestors retransmit them.");

  public static final Setting<Integer> UDP_MAX_QUERIES_PER_REQUESTOR =
      GROUP.of(
          "leasequery.udp-max-queries-per-requestor",
          SettingType.LIMIT,
          "64",
          "Limit of concurrent UDP queries from one address, unless its requestor entry"
              + " sets max-queries. Further queries are dropped.");

  public static final Setting<Integer> UDP_MAX_RATE =
      GROUP.of(
          "leasequery.udp-max-rate",
          SettingType.LIMIT,
          "500",
          "Maximum number of UDP datagrams per second from one address. Further datagrams are"
              + " dropped.");

  public static final Setting<ReadConsistency> READS =
      GROUP.of(
          "leasequery.reads",
          SettingType.choice(ReadConsistency.class),
          "linearizable",
          "With linearizable, an answer includes every acknowledged update, or is refused. "
              + "With bounded, a node without a quorum answers from data up to max-staleness old.");

  public static final Setting<Duration> MAX_STALENESS =
      GROUP.of(
          "leasequery.max-staleness",
          SettingType.DURATION_OR_UNLIMITED,
          "30s",
          "Maximum age of the data for bounded reads, measured from the last successful read"
              + " barrier (quorum check).");

  public static final Setting<Duration> BARRIER_TIMEOUT =
      GROUP.of(
          "leasequery.barrier-timeout",
          SettingType.TIMEOUT,
          "5s",
          "How long a query waits for a quorum before it gets QueryTerminated. Keep it longer than"
              + " a leader election and shorter than the relays' timeout of 10s.");

  public static final Setting<Duration> DATA_TIMEOUT =
      GROUP.of(
          "leasequery.data-timeout",
          SettingType.TIMEOUT,
          "30s",
          "Time for a started query to arrive, and for the requestor to read "
              + "least-progress, before a disconnect (BULK_LQ_DATA_TIMEOUT, 300s in RFC 5460). "
              + "Use at least 30s.");

  public static final Setting<Duration> IDLE_TIMEOUT =
      GROUP.of(
          "leasequery.idle-timeout",
          SettingType.TIMEOUT,
          "300s",
          "How long a connection may stay open with no query in progress.");

  public static final Setting<Duration> MAX_ANSWER_TIME =
      GROUP.of(
          "leasequery.max-answer-time",
          SettingType.TIMEOUT,
          "10m",
          "Maximum time to send one answer. A slower requestor is disconnected, so that it cannot"
              + " hold a snapshot of the store indefinitely.");

  public static final Setting<Long> LEAST_PROGRESS =
      GROUP.of(
          "leasequery.least-progress",
          SettingType.size("1B", "1GiB"),
          "64KiB",
          "Data that a requestor must read per connection in each data-timeout. A"
              + " larger value disconnects slow requestors sooner.");

  public static final Setting<Long> OUTPUT_MEMORY =
      GROUP.of(
          "leasequery.output-memory",
          SettingType.size(OUTPUT_MEMORY_MIN, "1GiB"),
          "1MiB",
          "Memory for the answers of one connection; at least "
              + OUTPUT_MEMORY_MIN
              + " per concurrent query. The total is this value times max-connections.");

  public static final Setting<Integer> MAX_CONNECTIONS =
      GROUP.of(
          "leasequery.max-connections",
          SettingType.LIMIT,
          "10",
          "Number of connections that are answered at the same time (BULK_LQ_MAX_CONNS). "
              + "Others wait for a slot. Raise it if relays read slowly.");

  public static final Setting<Integer> MAX_CONNECTIONS_PER_REQUESTOR =
      GROUP.of(
          "leasequery.max-connections-per-requestor",
          SettingType.LIMIT,
          "10",
          "Number of connections from one address that are answered at the same time; "
              + "others wait. Also limits its subscriptions.");

  public static final Setting<Integer> MAX_WAITING =
      GROUP.of(
          "leasequery.max-waiting",
          SettingType.count(0, LeasequeryLimits.COUNT_MAX),
          "2000",
          "Number of connections that may be open beyond max-connections; further ones are "
              + "closed. Set it above all relays' connections together. 0 disables waiting.");

  public static final Setting<Duration> MAX_WAIT =
      GROUP.of(
          "leasequery.max-wait",
          SettingType.TIMEOUT,
          "8s",
          "How long after its arrival a query waits for a slot before it gets QueryTerminated. Keep"
              + " it below the relays' timeout, which is often 10s.");

  public static final Setting<Integer> MAX_QUERIES =
      GROUP.of(
          "leasequery.max-queries-per-connection",
          SettingType.count(1, LeasequeryLimits.QUERIES_PER_CONNECTION_MAX),
          "4",
          "Limit of concurrent queries on one connection; further queries wait in the"
              + " socket. Each query buffers up to three pages of its answer, within"
              + " output-memory.");

  public static final Setting<Integer> MAX_QUERIES_PER_REQUESTOR =
      GROUP.of(
          "leasequery.max-queries-per-requestor",
          SettingType.LIMIT,
          "16",
          "Limit of concurrent queries from one address, across all its connections."
              + " Further queries wait.");

  public static final Setting<Integer> MAX_EMPTY_REPLIES =
      GROUP.of(
          "leasequery.max-empty-replies",
          SettingType.COUNT_OR_UNLIMITED,
          "unlimited",
          "Closes a connection after this many consecutive empty replies, to hinder guessing."
              + " Refusals do not count. Relays that send one query per interface need a high"
              + " limit.");

  public static final Setting<ActiveQueryOptions.Offer> ACTIVE =
      GROUP.of(
          "leasequery.active",
          SettingType.choice(ActiveQueryOptions.Offer.class),
          "none",
          "Which allowed requestors may use active leasequery (RFC 7653): none, those with "
              + "tls, or any. Subscriptions count against max-active, not max-connections.");

  public static final Setting<Integer> MAX_ACTIVE =
      GROUP.of(
          "leasequery.max-active",
          SettingType.LIMIT,
          "100",
          "Maximum number of active leasequery subscriptions. Further requestors are refused and"
              + " must retry later.");

  public static final Setting<Boolean> STARTTLS =
      GROUP.of(
          "leasequery.starttls",
          SettingType.BOOLEAN,
          "false",
          "Allows a requestor on leasequery.listen to switch to TLS (STARTTLS, RFC 7653). Requires"
              + " leasequery.tls-listen.");

  public static final Setting<List<RequestorRule>> REQUESTORS =
      GROUP.withoutDefault(
          "leasequery.requestors",
          SettingType.REQUESTORS,
          "[ \"::1\", \"127.0.0.1\", { from: \"2001:db8:ff::1\", query-types: [ 3 ] } ]",
          "Hosts that may query; see docs/configure.md for an entry's keys. If unset, only "
              + "this host may; otherwise it must be listed too. Changes apply within seconds.");

  public static final Setting<List<String>> PROXIES =
      GROUP.withoutDefault(
          "leasequery.proxies",
          SettingType.PROXIES,
          "[ \"2001:db8:ff::1\" ]",
          "Trusted TCP proxies, such as HAProxy, which must send the requestor's address in"
              + " a PROXY protocol header. Other hosts must not. Changes apply within seconds.");

  public static final Setting<Duration> STOP_DELAY =
      GROUP.withoutDefault(
          "leasequery.stop-delay",
          SettingType.delay(PlannedStop.DELAY_MAX.toSeconds() + "s"),
          "5s",
          "How long a stopping node keeps serving, so that load balancers can notice. If "
              + "unset, "
              + PlannedStop.PROXY_DELAY.toSeconds()
              + "s with leasequery.proxies, and "
              + "otherwise 0s, which also ends running answers at once.");

  public static final Setting<List<Integer>> SENSITIVE_OPTIONS =
      GROUP.withoutDefault(
          "leasequery.sensitive-options",
          SettingType.HIDDEN_OPTIONS,
          "[ 39 ]",
          "Client options that are never returned, even if requested (RFC 5007 5). 47 hides"
              + " all relay data; single relay options cannot be hidden.");

  private LeasequerySettings() {}

  /** The consistency that a query requires. */
  public enum ReadConsistency {
    /** Answer only after a read barrier. */
    LINEARIZABLE,
    /** Without a quorum, also answer from stale data. */
    BOUNDED
  }
}
