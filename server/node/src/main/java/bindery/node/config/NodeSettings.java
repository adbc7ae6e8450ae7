package bindery.node.config;

import bindery.model.NodeApi;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Declares every node option once, in sample file order. The {@code tls}, {@code leasequery} and
 * {@code kea-ha} sections have their own classes.
 */
public final class NodeSettings {
  public static final Setting<String> CLUSTER =
      Setting.of(
          "cluster",
          SettingType.NAME,
          "bindery",
          "The cluster's name. All members must agree; a data folder of another cluster is"
              + " refused.");

  public static final Setting<String> NODE =
      Setting.of("node", SettingType.NAME, "n1", "This node's name, one of the members.");

  public static final Setting<Path> DATA =
      Setting.withoutDefault(
          "data",
          SettingType.DIRECTORY,
          "/var/lib/bindery",
          "The folder of the Raft log and the rows, readable by its owner alone. Without one: a"
              + " folder of the node's name below bindery in the user's state folder. An empty"
              + " folder under a name that the cluster already knows is refused, since a voter that"
              + " lost its disk must not vote again.");

  public static final Setting<Map<String, String>> MEMBERS =
      Setting.withoutDefault(
          "members",
          SettingType.MEMBERS,
          "{ n1: \"10.0.0.1:5471\", n2: \"10.0.0.2:5471\", n3: \"10.0.0.3:5471\" }",
          "The voters' Raft addresses by name, for the first start; afterwards the cluster's own"
              + " record rules. A host may be a name; it is looked up at each connection. Without"
              + " any: this node alone.");

  static final Setting<Boolean> JOIN =
      Setting.of(
          "join",
          SettingType.BOOLEAN,
          "false",
          "Whether this node, as long as its data folder is empty, waits to be added to a running"
              + " cluster (bindery member add, or replace) instead of founding one. The members are"
              + " those of that cluster then, and this node.");

  static final Setting<Boolean> INSECURE =
      Setting.of(
          "insecure",
          SettingType.BOOLEAN,
          "false",
          "Whether api, raft and kea-ha may listen beyond loopback without TLS. Whoever reaches"
              + " them can rewrite a network with one put of a link: a closed network only. With"
              + " the section tls it is not needed.");

  public static final Setting<InetSocketAddress> RAFT_LISTEN =
      Setting.withoutDefault(
          "raft.listen",
          SettingType.LISTEN_ADDRESS,
          "10.0.0.1:5471",
          "Where the other members reach this one. Without one: this node's address among the"
              + " members, or 127.0.0.1:5471.");

  static final Setting<Duration> RAFT_ELECTION_TIMEOUT =
      Setting.of(
          "raft.election-timeout",
          SettingType.duration("100ms", "1h"),
          "1s",
          "How long without a leader before an election, up to twice that is waited. Below a few"
              + " hundred milliseconds a pause of the JVM or the disk looks like a dead leader.");

  static final Setting<Long> RAFT_SNAPSHOT_LOG_BYTES =
      Setting.of(
          "raft.snapshot-log-bytes",
          SettingType.size("1MiB", "1024GiB"),
          "256MiB",
          "Rows are flushed and the log is cut when it has grown by that much. Larger: fewer"
              + " flushes, a longer replay at start.");

  static final Setting<Duration> RAFT_SNAPSHOT_INTERVAL =
      Setting.of(
          "raft.snapshot-interval",
          SettingType.duration("1s", "365d"),
          "5m",
          "Rows are flushed and the log is cut at least that often, 1s or more, if there is"
              + " anything new.");

  static final Setting<Integer> RAFT_KEPT_ENTRIES =
      Setting.of(
          "raft.kept-entries",
          SettingType.COUNT,
          "2000",
          "How many entries the log keeps, counted from its end, so that a member that was away"
              + " briefly needs no checkpoint. The kept entries are limited to this number times"
              + " 128KiB, and at a start to this number times 8KiB.");

  static final Setting<Long> RAFT_FREE_SPACE_MIN =
      Setting.of(
          "raft.free-space-min",
          SettingType.size("0B", "1024GiB"),
          "256MiB",
          "With less room left where the data folder is, this node warns, and leads only if the"
              + " others cannot; when none is left it ends. 0B: however little is left. The log"
              + " grows by raft.snapshot-log-bytes before it is cut, so not less than that.");

  public static final Setting<InetSocketAddress> API_LISTEN =
      Setting.of(
          "api.listen",
          SettingType.LISTEN_ADDRESS,
          "127.0.0.1:" + NodeApi.PORT,
          "Where feeders and the bindery command reach this node (gRPC).");

  public static final Setting<InetSocketAddress> HTTP_LISTEN =
      Setting.of(
          "http.listen",
          SettingType.LISTEN_ADDRESS,
          "127.0.0.1:5472",
          "A status page (/), health (/livez, /readyz?verbose) and Prometheus metrics (/metrics).");

  static final Setting<LogFormat> LOG_FORMAT =
      Setting.of(
          "log.format",
          SettingType.choice(LogFormat.class),
          "text",
          "text: a line for people. json: an object a line, for what collects logs.");

  static final Setting<Duration> FEED_RETAIN_ENDED =
      Setting.of(
          "feed.retain-ended",
          SettingType.SECONDS,
          "24h",
          "How long the cluster keeps ended and moved leases: for active leasequery, and so that a"
              + " late copy cannot bring a lease back."
              + " Seeds the cluster at its first start; afterwards `bindery settings set` changes"
              + " it.");

  static final Setting<Duration> FEED_SOURCE_SILENT_AFTER =
      Setting.of(
          "feed.source-silent-after",
          SettingType.SECONDS,
          "15m",
          "How long a source may say nothing before it counts as silent. Seeds the cluster at its"
              + " first start; afterwards `bindery settings set` changes it.");

  static final Setting<Integer> FEED_SWEEP_LIMIT =
      Setting.of(
          "feed.sweep-limit",
          SettingType.PERMILLE,
          "10%",
          "The part of a source's live leases that a full resync may end without an operator's"
              + " word. Seeds the cluster at its first start; afterwards `bindery settings set`"
              + " changes it.");

  static final Setting<Long> STORE_CACHE =
      Setting.of(
          "store.cache",
          SettingType.size("8MiB", "1024GiB"),
          "384MiB",
          "Memory for blocks, filters and indexes of the rows. When filters and indexes do not fit,"
              + " an update costs many times more.");

  static final Setting<Long> STORE_MEMTABLES =
      Setting.of(
          "store.memtables",
          SettingType.size("1MiB", "1024GiB"),
          "64MiB",
          "Memory for rows not yet on disk. Larger: fewer flushes, a longer replay at start.");

  public static final List<Setting<?>> ALL =
      Stream.of(
              List.of(CLUSTER, NODE, DATA, MEMBERS, JOIN, INSECURE),
              TlsSettings.ALL,
              List.<Setting<?>>of(
                  RAFT_LISTEN,
                  RAFT_ELECTION_TIMEOUT,
                  RAFT_SNAPSHOT_LOG_BYTES,
                  RAFT_SNAPSHOT_INTERVAL,
                  RAFT_KEPT_ENTRIES,
                  RAFT_FREE_SPACE_MIN,
                  API_LISTEN,
                  HTTP_LISTEN),
              LeasequerySettings.ALL,
              List.of(FEED_RETAIN_ENDED, FEED_SOURCE_SILENT_AFTER, FEED_SWEEP_LIMIT),
              KeaHaSettings.ALL,
              List.<Setting<?>>of(STORE_CACHE, STORE_MEMTABLES, LOG_FORMAT))
          .<Setting<?>>flatMap(List::stream)
          .toList();

  private NodeSettings() {}

  public static Set<String> environmentVariables() {
    return ALL.stream().map(Setting::environmentVariable).collect(Collectors.toSet());
  }
}
