package bindery.node;

import bindery.base.LocalUsers;
import bindery.leasequery.LeasequeryOptions;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.udp.UdpOptions;
import bindery.node.config.LeasequerySettings;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import bindery.node.config.SettingType;
import bindery.query.ReadMode;
import bindery.raft.model.ReplicaOptions;
import bindery.store.rocks.StoreOptions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Converts a node's configuration into the options of its replica and its leasequery server. */
public final class ComponentOptions {
  private ComponentOptions() {}

  static ReplicaOptions replica(NodeConfig config, Optional<NodeTls> nodeTls, LocalUsers users) {
    return new ReplicaOptions(
        config.identity(),
        new ReplicaOptions.Timing(
            config.get(NodeSettings.RAFT_ELECTION_TIMEOUT),
            config.get(LeasequerySettings.BARRIER_TIMEOUT)),
        new ReplicaOptions.Snapshots(
            config.get(NodeSettings.RAFT_SNAPSHOT_LOG_BYTES),
            config.get(NodeSettings.RAFT_SNAPSHOT_INTERVAL),
            config.get(NodeSettings.RAFT_KEPT_ENTRIES)),
        config.get(NodeSettings.RAFT_FREE_SPACE_MIN),
        new StoreOptions(
            config.get(NodeSettings.STORE_CACHE), config.get(NodeSettings.STORE_MEMTABLES)),
        config.feed().initial(),
        nodeTls.map(NodeTls::peerTls),
        users);
  }

  static LeasequeryOptions leasequery(
      NodeConfig config, Optional<NodeTls> nodeTls, LocalUsers users) {
    return new LeasequeryOptions(
        List.of(config.get(LeasequerySettings.LISTEN)),
        readMode(config),
        config.get(LeasequerySettings.BARRIER_TIMEOUT),
        FileDescriptorBudget.leasequeryLimits(FileDescriptorBudget.limit(), config),
        Math.max(2, Runtime.getRuntime().availableProcessors()),
        config.list(LeasequerySettings.REQUESTORS),
        config.list(LeasequerySettings.PROXIES),
        Set.copyOf(config.list(LeasequerySettings.SENSITIVE_OPTIONS)),
        config.find(LeasequerySettings.UDP_LISTEN).map(listen -> udp(config, listen)),
        config
            .find(LeasequerySettings.TLS_LISTEN)
            .flatMap(listen -> nodeTls.map(tls -> tls.leasequeryTls(listen))),
        active(config),
        users);
  }

  private static ReadMode readMode(NodeConfig config) {
    Duration staleness = config.get(LeasequerySettings.MAX_STALENESS);
    return switch (config.get(LeasequerySettings.READS)) {
      case LINEARIZABLE -> ReadMode.LINEARIZABLE;
      case BOUNDED ->
          staleness.equals(SettingType.UNLIMITED)
              ? ReadMode.UNLIMITED
              : ReadMode.bounded(staleness);
    };
  }

  /** Returns the limits as configured; {@link FileDescriptorBudget} may lower them. */
  public static LeasequeryLimits limits(NodeConfig config) {
    return new LeasequeryLimits(
        config.get(LeasequerySettings.MAX_CONNECTIONS),
        config.get(LeasequerySettings.MAX_CONNECTIONS_PER_REQUESTOR),
        config.get(LeasequerySettings.MAX_QUERIES),
        config.get(LeasequerySettings.MAX_QUERIES_PER_REQUESTOR),
        config.get(LeasequerySettings.MAX_EMPTY_REPLIES),
        Math.toIntExact(config.get(LeasequerySettings.OUTPUT_MEMORY)),
        Math.toIntExact(config.get(LeasequerySettings.LEAST_PROGRESS)),
        config.get(LeasequerySettings.DATA_TIMEOUT),
        config.get(LeasequerySettings.IDLE_TIMEOUT),
        config.get(LeasequerySettings.MAX_ANSWER_TIME),
        new WaitLimits(
            config.get(LeasequerySettings.MAX_WAITING),
            config.get(LeasequerySettings.MAX_WAIT),
            WaitLimits.IDLE_GRACE));
  }

  static ActiveQueryOptions active(NodeConfig config) {
    return ActiveQueryOptions.of(
        config.get(LeasequerySettings.ACTIVE),
        config.get(LeasequerySettings.MAX_ACTIVE),
        config.get(LeasequerySettings.STARTTLS));
  }

  private static UdpOptions udp(NodeConfig config, InetSocketAddress listen) {
    return new UdpOptions(
        listen,
        config.get(LeasequerySettings.UDP_RELAYED),
        config.get(LeasequerySettings.UDP_MAX_QUERIES),
        config.get(LeasequerySettings.UDP_MAX_QUERIES_PER_REQUESTOR),
        config.get(LeasequerySettings.UDP_MAX_RATE));
  }
}
