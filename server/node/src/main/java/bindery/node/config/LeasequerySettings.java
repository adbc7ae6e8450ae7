package bindery.node.config;

import bindery.leasequery.ActiveQueryOptions;
import bindery.leasequery.LeasequeryLimits;
import bindery.leasequery.RequestorRule;
import bindery.leasequery.WaitLimits;
import bindery.wire.QueryType;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** Declares the options of the {@code leasequery} section, in sample file order. */
public final class LeasequerySettings {
  private static final String OUTPUT_MEMORY_MIN =
      (LeasequeryLimits.OUTPUT_BYTES_PER_QUERY_MIN >> 10) + "KiB";

  public static final Setting<InetSocketAddress> LISTEN =
      Setting.of(
          "leasequery.listen",
          SettingType.LISTEN_ADDRESS,
          "[::]:547",
          "Where requestors ask (bulk leasequery over TCP, RFC 5460). A port below 1024 needs the"
              + " capability CAP_NET_BIND_SERVICE. A node that is told nothing at all, neither"
              + " members nor requestors nor a file, listens on 127.0.0.1:547.");

  static final Setting<InetSocketAddress> TLS_LISTEN =
      Setting.withoutDefault(
          "leasequery.tls-listen",
          SettingType.LISTEN_ADDRESS,
          "[::]:5473",
          "Where requestors ask over TLS, from the first octet on, beside leasequery.listen. They"
              + " must be listed as everywhere, and show a certificate of tls.ca that names a"
              + " viewer, an operator or a node. Needs the section tls. Without one: nowhere.");

  static final Setting<InetSocketAddress> UDP_LISTEN =
      Setting.withoutDefault(
          "leasequery.udp-listen",
          SettingType.SPECIFIC_LISTEN_ADDRESS,
          "[2001:db8::547]:547",
          "Where requestors ask by UDP (RFC 5007: by address and by client-id). One address of this"
              + " host, not [::], since replies leave from it. Without one: nowhere.");

  static final Setting<Boolean> UDP_RELAYED =
      Setting.of(
          "leasequery.udp-relayed",
          SettingType.BOOLEAN,
          "false",
          "Whether queries by UDP that came through relays are answered. The list of requestors"
              + " then knows the nearest relay alone, not who asks.");

  static final Setting<Integer> UDP_MAX_QUERIES =
      Setting.of(
          "leasequery.udp-max-queries",
          SettingType.LIMIT,
          "256",
          "Queries by UDP in work at one time; further ones are dropped, and come again.");

  static final Setting<Integer> UDP_MAX_QUERIES_PER_REQUESTOR =
      Setting.of(
          "leasequery.udp-max-queries-per-requestor",
          SettingType.LIMIT,
          "64",
          "Of them, queries of one address, or max-queries of its entry among the requestors;"
              + " further ones are dropped.");

  static final Setting<Integer> UDP_MAX_RATE =
      Setting.of(
          "leasequery.udp-max-rate",
          SettingType.LIMIT,
          "500",
          "Datagrams in a second from one address; further ones are dropped.");

  static final Setting<ReadConsistency> READS =
      Setting.of(
          "leasequery.reads",
          SettingType.choice(ReadConsistency.class),
          "linearizable",
          "linearizable: an answer holds every update acknowledged before the query, or is refused."
              + " bounded: without a quorum the node answers from what it has, no older than"
              + " max-staleness, and says so in its log.");

  static final Setting<Duration> MAX_STALENESS =
      Setting.of(
          "leasequery.max-staleness",
          SettingType.DURATION_OR_UNLIMITED,
          "30s",
          "For bounded reads: how long ago the last successful read barrier may be.");

  static final Setting<Duration> BARRIER_TIMEOUT =
      Setting.of(
          "leasequery.barrier-timeout",
          SettingType.TIMEOUT,
          "5s",
          "How long a query waits for a quorum before it is told QueryTerminated. Should be above"
              + " one election and below the 10s at which relays give up.");

  static final Setting<Duration> DATA_TIMEOUT =
      Setting.of(
          "leasequery.data-timeout",
          SettingType.TIMEOUT,
          "30s",
          "BULK_LQ_DATA_TIMEOUT: a query must be complete within it from its first octet, and a"
              + " requestor must take least-progress of its answers in it, or the connection is"
              + " dropped. RFC 5460 5.6 names 300s; below 30s is not recommended.");

  static final Setting<Duration> IDLE_TIMEOUT =
      Setting.of(
          "leasequery.idle-timeout",
          SettingType.TIMEOUT,
          "300s",
          "A connection with no query outstanding for that long is closed.");

  static final Setting<Duration> MAX_ANSWER_TIME =
      Setting.of(
          "leasequery.max-answer-time",
          SettingType.TIMEOUT,
          "10m",
          "The longest an answer may take; a slower requestor is dropped, so that it cannot hold a"
              + " snapshot of the store for ever.");

  static final Setting<Long> LEAST_PROGRESS =
      Setting.of(
          "leasequery.least-progress",
          SettingType.size("1B", "1GiB"),
          "64KiB",
          "What a requestor must take of all answers of a connection together within each"
              + " data-timeout. Larger: slow requestors are dropped sooner.");

  static final Setting<Long> OUTPUT_MEMORY =
      Setting.of(
          "leasequery.output-memory",
          SettingType.size(OUTPUT_MEMORY_MIN, "1GiB"),
          "1MiB",
          "Memory for answers of one connection, "
              + OUTPUT_MEMORY_MIN
              + " or more for each of its queries. In all: connections times this.");

  static final Setting<Integer> MAX_CONNECTIONS =
      Setting.of(
          "leasequery.max-connections",
          SettingType.LIMIT,
          "10",
          "BULK_LQ_MAX_CONNS: how many connections are answered at one time. Further ones wait for"
              + " a slot; see max-waiting. A connection holds its slot only while an answer is"
              + " sent. If several requestors are listed, the last slot is reserved for an entry"
              + " that has none; if one prefix is listed, for an address that has none. Raise it"
              + " if relays read their answers slowly.");

  static final Setting<Integer> MAX_CONNECTIONS_PER_REQUESTOR =
      Setting.of(
          "leasequery.max-connections-per-requestor",
          SettingType.LIMIT,
          "10",
          "How many connections of one address are answered at one time; further ones wait. The"
              + " address may also have this many active leasequery subscriptions. All requestor"
              + " limits count each address separately, also within a listed prefix.");

  static final Setting<Integer> MAX_WAITING =
      Setting.of(
          "leasequery.max-waiting",
          SettingType.count(0, LeasequeryLimits.COUNT_MAX),
          "2000",
          "How many connections may be open beyond max-connections; one more is closed at once. One"
              + " address may use a quarter of them. While more than max-connections are open, the"
              + " longest-idle ones are closed after "
              + WaitLimits.IDLE_GRACE.toSeconds()
              + "s without a query. Set it above the number of connections that all relays open"
              + " together. 0: no connection waits.");

  static final Setting<Duration> MAX_WAIT =
      Setting.of(
          "leasequery.max-wait",
          SettingType.TIMEOUT,
          "8s",
          "How long a query waits for a slot, counted from its arrival. It then gets"
              + " QueryTerminated. Keep it below the timeout of the relays, which is often 10s.");

  static final Setting<Integer> MAX_QUERIES =
      Setting.of(
          "leasequery.max-queries-per-connection",
          SettingType.count(1, LeasequeryLimits.QUERIES_PER_CONNECTION_MAX),
          "4",
          "Queries in work at one time on a connection; further ones stay unread in the socket."
              + " Memory for answers is bounded by connections times queries times one page.");

  static final Setting<Integer> MAX_QUERIES_PER_REQUESTOR =
      Setting.of(
          "leasequery.max-queries-per-requestor",
          SettingType.LIMIT,
          "16",
          "Queries in work at one time for one address, over all its connections; further ones"
              + " wait.");

  static final Setting<Integer> MAX_EMPTY_REPLIES =
      Setting.of(
          "leasequery.max-empty-replies",
          SettingType.COUNT_OR_UNLIMITED,
          "unlimited",
          "After so many replies in a row that there is nothing (refusals apart) a connection is"
              + " closed: a guard against guessing. Relays that ask for each interface need more.");

  static final Setting<ActiveQueryOptions.Offer> ACTIVE =
      Setting.of(
          "leasequery.active",
          SettingType.choice(ActiveQueryOptions.Offer.class),
          "none",
          "Active leasequery (RFC 7653): a requestor stays connected and is told of each change."
              + " none: nobody. tls: who asks over TLS. any: everybody who may ask. Subscriptions"
              + " count against max-active, not against max-connections.");

  static final Setting<Integer> MAX_ACTIVE =
      Setting.of(
          "leasequery.max-active",
          SettingType.LIMIT,
          "100",
          "Active queries answered at one time; one more is told to come again later.");

  static final Setting<Boolean> STARTTLS =
      Setting.of(
          "leasequery.starttls",
          SettingType.BOOLEAN,
          "false",
          "Whether a requestor at leasequery.listen may go over to TLS (STARTTLS, RFC 7653). Needs"
              + " leasequery.tls-listen.");

  static final Setting<List<RequestorRule>> REQUESTORS =
      Setting.withoutDefault(
          "leasequery.requestors",
          SettingType.REQUESTORS,
          "[ \"::1\", \"127.0.0.1\", { from: \"2001:db8:ff::1\", query-types: [ 3 ] } ]",
          "Who may ask, by address or prefix; the longest prefix holds. Without any: this host"
              + " alone, which is no longer implied once anybody is named. An entry may also say,"
              + " beside from: query-types (1.."
              + QueryType.Assigned.CODE_MAX
              + "), links (names), relay-ids (then it may ask by"
              + " those alone), hidden-options (codes never told to it), max-connections,"
              + " max-queries, data-timeout, active (false: not by active leasequery). A change of"
              + " this list in the file is put in force within seconds, without a restart.");

  static final Setting<List<Integer>> SENSITIVE_OPTIONS =
      Setting.withoutDefault(
          "leasequery.sensitive-options",
          SettingType.HIDDEN_OPTIONS,
          "[ 39 ]",
          "Options of clients that are never told, even if asked for (RFC 5007 5); 47 for all that"
              + " relays said, of which no single option can be hidden. Without any: all that is"
              + " held is told to whoever asks for it.");

  static final List<Setting<?>> ALL =
      List.of(
          LISTEN,
          TLS_LISTEN,
          UDP_LISTEN,
          UDP_RELAYED,
          UDP_MAX_QUERIES,
          UDP_MAX_QUERIES_PER_REQUESTOR,
          UDP_MAX_RATE,
          READS,
          MAX_STALENESS,
          BARRIER_TIMEOUT,
          DATA_TIMEOUT,
          IDLE_TIMEOUT,
          MAX_ANSWER_TIME,
          LEAST_PROGRESS,
          OUTPUT_MEMORY,
          MAX_CONNECTIONS,
          MAX_CONNECTIONS_PER_REQUESTOR,
          MAX_WAITING,
          MAX_WAIT,
          MAX_QUERIES,
          MAX_QUERIES_PER_REQUESTOR,
          MAX_EMPTY_REPLIES,
          ACTIVE,
          MAX_ACTIVE,
          STARTTLS,
          REQUESTORS,
          SENSITIVE_OPTIONS);

  private LeasequerySettings() {}

  /** The consistency that a query requires. */
  public enum ReadConsistency {
    /** Answer only after a read barrier. */
    LINEARIZABLE,
    /** Without a quorum, also answer from stale data. */
    BOUNDED
  }
}
