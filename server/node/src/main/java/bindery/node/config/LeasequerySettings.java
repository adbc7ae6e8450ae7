package bindery.node.config;

import bindery.leasequery.PlannedStop;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.admission.WaitLimits;
import bindery.wire.QueryType;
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
          "Additional address for leasequery over TLS (without STARTTLS). A requestor must be"
              + " listed in leasequery.requestors and present a relay, viewer, operator or node"
              + " certificate signed by tls.ca. Requires the tls section. Disabled if unset.");

  public static final Setting<InetSocketAddress> UDP_LISTEN =
      GROUP.withoutDefault(
          "leasequery.udp-listen",
          SettingType.SPECIFIC_LISTEN_ADDRESS,
          "[2001:db8::547]:547",
          "Address for leasequery over UDP (RFC 5007: by address or client ID). Must be a specific"
              + " address of this host, not [::], because replies are sent from it. Disabled if"
              + " unset.");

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
          "Maximum number of concurrent UDP queries. Further queries are dropped, and the"
              + " requestors retransmit them.");

  public static final Setting<Integer> UDP_MAX_QUERIES_PER_REQUESTOR =
      GROUP.of(
          "leasequery.udp-max-queries-per-requestor",
          SettingType.LIMIT,
          "64",
          "Maximum number of concurrent UDP queries from one address, unless its requestor entry"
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
          "Read consistency. linearizable: an answer includes every update acknowledged before the"
              + " query, or the query is refused. bounded: without a quorum, the node answers from"
              + " local data up to max-staleness old, and logs this.");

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
          "BULK_LQ_DATA_TIMEOUT. The connection is closed if a query takes longer to arrive after"
              + " its first octet, or if the requestor reads less than least-progress in this time."
              + " RFC 5460 5.6 specifies 300s; less than 30s is not recommended.");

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
          "Minimum amount of data that a requestor must read per connection in each data-timeout. A"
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
          "BULK_LQ_MAX_CONNS: the number of connections that are answered at the same time. Others"
              + " wait for a slot (see max-waiting). A connection holds a slot only while an answer"
              + " is sent. Raise the number if relays read slowly.");

  public static final Setting<Integer> MAX_CONNECTIONS_PER_REQUESTOR =
      GROUP.of(
          "leasequery.max-connections-per-requestor",
          SettingType.LIMIT,
          "10",
          "Number of connections from one address that are answered at the same time; others wait."
              + " Also limits the address's active leasequery subscriptions. All requestor limits"
              + " apply per address, even within a listed prefix.");

  public static final Setting<Integer> MAX_WAITING =
      GROUP.of(
          "leasequery.max-waiting",
          SettingType.count(0, LeasequeryLimits.COUNT_MAX),
          "2000",
          "Number of connections that may be open beyond max-connections; further ones are closed"
              + " immediately. One address may use a quarter of them. While more than"
              + " max-connections are open, the longest-idle ones are closed after "
              + WaitLimits.IDLE_GRACE.toSeconds()
              + "s without a query. Set it above the total number of connections from all relays. 0"
              + " disables waiting.");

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
          "Maximum number of concurrent queries on one connection; further queries wait in the"
              + " socket. Each query buffers up to three pages of its answer, within"
              + " output-memory.");

  public static final Setting<Integer> MAX_QUERIES_PER_REQUESTOR =
      GROUP.of(
          "leasequery.max-queries-per-requestor",
          SettingType.LIMIT,
          "16",
          "Maximum number of concurrent queries from one address, across all its connections."
              + " Further queries wait.");

  public static final Setting<Integer> MAX_EMPTY_REPLIES =
      GROUP.of(
          "leasequery.max-empty-replies",
          SettingType.COUNT_OR_UNLIMITED,
          "unlimited",
          "Closes a connection after this many consecutive empty replies, to hinder guessing of"
              + " addresses and IDs. Refusals do not count. Relays that send one query per"
              + " interface need a high limit.");

  public static final Setting<ActiveQueryOptions.Offer> ACTIVE =
      GROUP.of(
          "leasequery.active",
          SettingType.choice(ActiveQueryOptions.Offer.class),
          "none",
          "Who may use active leasequery (RFC 7653) to stay connected and receive each change."
              + " none: disabled. tls: requestors that use TLS. any: all allowed requestors."
              + " Subscriptions count against max-active, not max-connections.");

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
          "Addresses or prefixes that may send queries; the longest matching prefix applies. If"
              + " unset, only this host may query; if set, this host must be listed too. Besides"
              + " the key \"from\", an entry may set query-types (1.."
              + QueryType.Assigned.CODE_MAX
              + "), links (names), relay-ids (allows only queries for these), hidden-options"
              + " (option codes to omit), always-send (option codes to send even if not"
              + " requested; by default [47], the relay data), server-ids (DUIDs of other servers"
              + " that queries may name),"
              + " max-connections, max-queries, data-timeout and active"
              + " (false denies active leasequery). Changes to this list in the file apply within"
              + " seconds, without a restart.");

  public static final Setting<List<String>> PROXIES =
      GROUP.withoutDefault(
          "leasequery.proxies",
          SettingType.PROXIES,
          "[ \"2001:db8:ff::1\" ]",
          "Addresses or prefixes of TCP proxies such as HAProxy. They must send a PROXY protocol"
              + " header (version 1 or 2), and other hosts must not. leasequery.requestors, the"
              + " limits and the logs then use the address in the header, so list only hosts that"
              + " you trust. Changes to this list in the file apply within seconds, without a"
              + " restart.");

  public static final Setting<Duration> STOP_DELAY =
      GROUP.withoutDefault(
          "leasequery.stop-delay",
          SettingType.delay(PlannedStop.DELAY_MAX.toSeconds() + "s"),
          "5s",
          "How long a stopping node keeps serving after /queryz and /readyz start to fail, so that"
              + " load balancers can notice. Running answers then get up to "
              + PlannedStop.FINISH_TIMEOUT.toSeconds()
              + "s to finish. With 0s, they get QueryTerminated at once. If unset, "
              + PlannedStop.PROXY_DELAY.toSeconds()
              + "s if leasequery.proxies is set, and otherwise 0s.");

  public static final Setting<List<Integer>> SENSITIVE_OPTIONS =
      GROUP.withoutDefault(
          "leasequery.sensitive-options",
          SettingType.HIDDEN_OPTIONS,
          "[ 39 ]",
          "Codes of client options that are never returned, even if requested (RFC 5007 5). 47"
              + " hides all relay data; single relay options cannot be hidden. If unset, any stored"
              + " option is returned on request.");

  private LeasequerySettings() {}

  /** The consistency that a query requires. */
  public enum ReadConsistency {
    /** Answer only after a read barrier. */
    LINEARIZABLE,
    /** Without a quorum, also answer from stale data. */
    BOUNDED
  }
}
