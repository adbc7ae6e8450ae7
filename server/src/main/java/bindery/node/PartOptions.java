package bindery.node;

import bindery.leasequery.LeasequeryOptions;
import bindery.query.ReadMode;
import bindery.raft.ReplicaOptions;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The options that a node's parts are started with, as its configuration gives them. */
final class PartOptions {
  private PartOptions() {}

  /** Of the replica. */
  static ReplicaOptions replica(NodeConfig config, Optional<NodeTls> secured) {
    NodeConfig.Raft raft = config.raft();
    return new ReplicaOptions(
        config.seat(),
        new ReplicaOptions.Timing(raft.electionTimeout(), config.leasequery().barrierTimeout()),
        raft.snapshots(),
        raft.freeBytesMin(),
        config.store(),
        config.feed().seeds(),
        secured.map(NodeTls::peers));
  }

  /** Of the leasequery front. */
  static LeasequeryOptions leasequery(NodeConfig config, Optional<NodeTls> secured) {
    NodeConfig.Leasequery front = config.leasequery();
    ReadMode reads =
        switch (front.reads()) {
          case LINEARIZABLE -> ReadMode.LINEARIZABLE;
          case BOUNDED ->
              front.maxStaleness().equals(SettingType.UNLIMITED)
                  ? ReadMode.UNLIMITED
                  : ReadMode.bounded(front.maxStaleness());
        };
    return new LeasequeryOptions(
        List.of(front.listen()),
        reads,
        front.barrierTimeout(),
        OpenFiles.leasequeryLimits(OpenFiles.limit(), config),
        Math.max(2, Runtime.getRuntime().availableProcessors()),
        front.requestors(),
        Set.copyOf(front.sensitiveOptions()),
        front.datagrams(),
        front.tlsListen().flatMap(listen -> secured.map(tls -> tls.leasequery(listen))),
        front.active());
  }
}
