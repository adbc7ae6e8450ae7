package bindery.node.config;

import bindery.base.StateDirectory;
import bindery.leasequery.ActiveQueryOptions;
import bindery.leasequery.LeasequeryLimits;
import bindery.leasequery.RequestorRule;
import bindery.leasequery.UdpOptions;
import bindery.model.Member;
import bindery.raft.model.ReplicaOptions;
import bindery.store.rocks.StoreOptions;
import bindery.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the validated configuration of a node. The TLS files are not read yet.
 *
 * @param warnings one sentence per setting that is allowed but not recommended
 */
public record NodeConfig(
    ReplicaOptions.MemberIdentity identity,
    Optional<TlsFiles> tls,
    Raft raft,
    InetSocketAddress api,
    InetSocketAddress http,
    Leasequery leasequery,
    Feed feed,
    Optional<KeaHaConfig> keaHa,
    StoreOptions store,
    Duration scrubInterval,
    LogFormat log,
    List<String> warnings) {
  private static final String SINGLE_NODE_LEASEQUERY_LISTEN = "127.0.0.1:547";

  /**
   * Configures log replication and truncation.
   *
   * @param freeBytesMin with less free disk space, the node leads only if no other member can
   */
  public record Raft(
      Duration electionTimeout, ReplicaOptions.Snapshots snapshots, long freeBytesMin) {}

  /**
   * Configures the leasequery server. Without requestors, only loopback is allowed.
   *
   * @param stopDelay empty if the default applies, which depends on the proxies
   */
  public record Leasequery(
      InetSocketAddress listen,
      Optional<InetSocketAddress> tlsListen,
      Optional<UdpOptions> udp,
      LeasequerySettings.ReadConsistency reads,
      Duration maxStaleness,
      Duration barrierTimeout,
      LeasequeryLimits limits,
      List<RequestorRule> requestors,
      List<String> proxies,
      Optional<Duration> stopDelay,
      List<Integer> sensitiveOptions,
      ActiveQueryOptions active) {}

  /**
   * Holds the cluster-wide settings that affect stored data.
   *
   * @param initial the values for cluster bootstrap; all fields are set
   * @param explicit only the fields that were configured explicitly
   */
  public record Feed(bindery.log.v1.Settings initial, bindery.log.v1.Settings explicit) {
    private static Feed of(ConfigValues values) {
      var initial =
          bindery.log.v1.Settings.newBuilder()
              .setRetainEndedSeconds(values.get(NodeSettings.FEED_RETAIN_ENDED).toSeconds())
              .setSourceSilentAfterSeconds(
                  values.get(NodeSettings.FEED_SOURCE_SILENT_AFTER).toSeconds())
              .setSweepLimitPermille(values.get(NodeSettings.FEED_SWEEP_LIMIT));
      var explicit = initial.clone();
      if (!values.isSet(NodeSettings.FEED_RETAIN_ENDED)) {
        explicit.clearRetainEndedSeconds();
      }
      if (!values.isSet(NodeSettings.FEED_SOURCE_SILENT_AFTER)) {
        explicit.clearSourceSilentAfterSeconds();
      }
      if (!values.isSet(NodeSettings.FEED_SWEEP_LIMIT)) {
        explicit.clearSweepLimitPermille();
      }
      return new Feed(initial.build(), explicit.build());
    }
  }

  // Without a file, members or requestors, the operator has not asked for network access.
  private static Map<String, String> withLoopbackDefault(
      Map<String, String> flags, Map<String, String> environment) {
    Map<String, String> all = new HashMap<>(flags);
    if (Stream.of(LeasequerySettings.LISTEN, NodeSettings.MEMBERS, LeasequerySettings.REQUESTORS)
        .noneMatch(
            setting ->
                flags.containsKey(setting.key())
                    || environment.containsKey(setting.environmentVariable()))) {
      all.putIfAbsent(LeasequerySettings.LISTEN.key(), SINGLE_NODE_LEASEQUERY_LISTEN);
    }
    return all;
  }

  public static NodeConfig load(
      Map<String, String> flags, Map<String, String> environment, @Nullable Path file)
      throws ConfigException {
    ConfigProblems problems = new ConfigProblems();
    ConfigValues values =
        ConfigValues.read(
            file == null ? withLoopbackDefault(flags, environment) : flags,
            environment,
            file,
            problems);
    ConfigValidator.check(values, problems);
    if (!problems.isEmpty()) {
      throw new ConfigException(problems.list());
    }
    return of(values, environment);
  }

  private static ReplicaOptions.MemberIdentity identity(
      ConfigValues values, Map<String, String> environment) {
    String node = values.get(NodeSettings.NODE);
    String listen = formatAddress(ConfigValidator.raftListen(values));
    Map<String, String> addresses = values.find(NodeSettings.MEMBERS);
    List<Member> members = new ArrayList<>();
    if (addresses == null) {
      members.add(new Member(node, listen));
    } else {
      addresses.forEach((name, address) -> members.add(new Member(name, address)));
    }
    Path data = values.find(NodeSettings.DATA);
    return new ReplicaOptions.MemberIdentity(
        values.get(NodeSettings.CLUSTER),
        node,
        data == null ? StateDirectory.of(environment).resolve(node) : data,
        listen,
        members,
        values.get(NodeSettings.JOIN));
  }

  private static NodeConfig of(ConfigValues values, Map<String, String> environment) {
    List<RequestorRule> requestors = values.find(LeasequerySettings.REQUESTORS);
    List<Integer> sensitive = values.find(LeasequerySettings.SENSITIVE_OPTIONS);
    return new NodeConfig(
        identity(values, environment),
        TlsConfig.files(values),
        new Raft(
            values.get(NodeSettings.RAFT_ELECTION_TIMEOUT),
            new ReplicaOptions.Snapshots(
                values.get(NodeSettings.RAFT_SNAPSHOT_LOG_BYTES),
                values.get(NodeSettings.RAFT_SNAPSHOT_INTERVAL),
                values.get(NodeSettings.RAFT_KEPT_ENTRIES)),
            values.get(NodeSettings.RAFT_FREE_SPACE_MIN)),
        values.get(NodeSettings.API_LISTEN),
        values.get(NodeSettings.HTTP_LISTEN),
        new Leasequery(
            values.get(LeasequerySettings.LISTEN),
            Optional.ofNullable(values.find(LeasequerySettings.TLS_LISTEN)),
            ConfigValidator.udpOptions(values),
            values.get(LeasequerySettings.READS),
            values.get(LeasequerySettings.MAX_STALENESS),
            values.get(LeasequerySettings.BARRIER_TIMEOUT),
            ConfigValidator.limits(values),
            requestors == null ? List.of() : List.copyOf(requestors),
            ConfigValidator.proxies(values),
            Optional.ofNullable(values.find(LeasequerySettings.STOP_DELAY)),
            sensitive == null ? List.of() : List.copyOf(sensitive),
            ConfigValidator.activeOptions(values)),
        Feed.of(values),
        KeaHaConfig.of(values),
        new StoreOptions(
            values.get(NodeSettings.STORE_CACHE), values.get(NodeSettings.STORE_MEMTABLES)),
        values.get(NodeSettings.STORE_SCRUB_INTERVAL),
        values.get(NodeSettings.LOG_FORMAT),
        ConfigValidator.warnings(values));
  }

  /** Returns a copy with the requestors, proxies and warnings of {@code other}. */
  NodeConfig withReloadedOptionsOf(NodeConfig other) {
    Leasequery updated =
        new Leasequery(
            leasequery.listen,
            leasequery.tlsListen,
            leasequery.udp,
            leasequery.reads,
            leasequery.maxStaleness,
            leasequery.barrierTimeout,
            leasequery.limits,
            other.leasequery.requestors,
            other.leasequery.proxies,
            leasequery.stopDelay,
            leasequery.sensitiveOptions,
            leasequery.active);
    return new NodeConfig(
        identity,
        tls,
        raft,
        api,
        http,
        updated,
        feed,
        keaHa,
        store,
        scrubInterval,
        log,
        other.warnings);
  }

  /**
   * Reads the TLS and credential files and returns one sentence per problem that prevents startup.
   */
  public List<String> fileProblems() {
    List<String> problems = new ArrayList<>();
    tls.ifPresent(
        files -> problems.addAll(TlsConfig.problems(files, identity.cluster(), identity.node())));
    var unused =
        keaHa.map(
            endpoint -> endpoint.options(identity.node(), identity.dataDirectory(), problems));
    return problems;
  }

  /** Formats an address as {@code HOST:PORT}, with an IPv6 host in brackets. */
  public static String formatAddress(InetSocketAddress address) {
    String host = address.getAddress().getHostAddress();
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
  }
}
