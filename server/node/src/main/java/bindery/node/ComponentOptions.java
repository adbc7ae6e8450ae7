package bindery.node;

import bindery.leasequery.LeasequeryOptions;
import bindery.node.config.NodeConfig;
import bindery.node.config.SettingType;
import bindery.query.ReadMode;
import bindery.raft.model.ReplicaOptions;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Converts a node's configuration into the options of its replica and its leasequery server. */
final class ComponentOptions {
  private ComponentOptions() {}

  static ReplicaOptions replica(NodeConfig config, Optional<NodeTls> nodeTls) {
    NodeConfig.Raft raft = config.raft();
    return new ReplicaOptions(
        config.identity(),
        new ReplicaOptions.Timing(raft.electionTimeout(), config.leasequery().barrierTimeout()),
        raft.snapshots(),
        raft.freeBytesMin(),
        config.store(),
        config.feed().initial(),
        nodeTls.map(NodeTls::peerTls));
  }

  static LeasequeryOptions leasequery(NodeConfig config, Optional<NodeTls> nodeTls) {
    NodeConfig.Leasequery section = config.leasequery();
    ReadMode reads =
        switch (section.reads()) {
          case LINEARIZABLE -> ReadMode.LINEARIZABLE;
          case BOUNDED ->
              section.maxStaleness().equals(SettingType.UNLIMITED)
                  ? ReadMode.UNLIMITED
                  : ReadMode.bounded(section.maxStaleness());
        };
    return new LeasequeryOptions(
        List.of(section.listen()),
        reads,
        section.barrierTimeout(),
        FileDescriptorBudget.leasequeryLimits(FileDescriptorBudget.limit(), config),
        Math.max(2, Runtime.getRuntime().availableProcessors()),
        section.requestors(),
        section.proxies(),
        Set.copyOf(section.sensitiveOptions()),
        section.udp(),
        section.tlsListen().flatMap(listen -> nodeTls.map(tls -> tls.leasequeryTls(listen))),
        section.active());
  }
}
