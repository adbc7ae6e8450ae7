package bindery.node.config;

import bindery.base.Member;
import bindery.model.HostPort;
import bindery.raft.model.ReplicaOptions;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Warns when a port is bound to loopback although members run on other hosts. */
public final class LoopbackWarnings {
  private LoopbackWarnings() {}

  /**
   * Returns a warning if the Raft port is on loopback and another member is not. Debian maps a
   * host's own name to 127.0.1.1, so this happens without any loopback address in the
   * configuration. Blocks for at most 5 s, and only if the port is on loopback.
   */
  public static Optional<String> ofRaftPort(ReplicaOptions.MemberIdentity identity) {
    HostPort listen = HostPort.parse(identity.listen());
    if (!isLoopback(new InetSocketAddress(listen.host(), listen.port()))) {
      return Optional.empty();
    }
    List<Member> others =
        identity.members().stream().filter(each -> !each.name().equals(identity.node())).toList();
    return MemberDnsCheck.findRemote(others).stream()
        .findFirst()
        .map(
            remote ->
                String.format(
                    "the Raft port listens on the loopback address %s, so member %s on another host"
                        + " cannot reach this node; set %s to \"[::]:%s\" and restart the node, or"
                        + " make its entry in members resolve to an address of the network (see"
                        + " /etc/hosts)",
                    listen, remote.name(), NodeSettings.RAFT_LISTEN.key(), listen.port()));
  }

  /**
   * Returns the warnings about the API and leasequery ports. They may be on loopback on purpose, so
   * only the configuration check reports them.
   */
  public static List<String> of(NodeConfig config) {
    boolean isSingleHost =
        config.identity().members().stream()
            .allMatch(member -> HostPort.parse(member.address()).isLoopback());
    List<String> warnings = new ArrayList<>();
    if (isSingleHost) {
      return warnings;
    }
    if (isLoopback(config.get(NodeSettings.API_LISTEN))) {
      warnings.add(
          message(
              NodeSettings.API_LISTEN,
              config.get(NodeSettings.API_LISTEN),
              "feeders and bindery commands on other hosts"));
    }
    if (isLoopback(config.get(LeasequerySettings.LISTEN))) {
      warnings.add(
          message(
              LeasequerySettings.LISTEN,
              config.get(LeasequerySettings.LISTEN),
              "relays and routers"));
    }
    return warnings;
  }

  private static boolean isLoopback(InetSocketAddress address) {
    return address.getAddress() != null && address.getAddress().isLoopbackAddress();
  }

  private static String message(Setting<?> setting, InetSocketAddress address, String clients) {
    return String.format(
        "%s is a loopback address (port %s) although the cluster spans several hosts, so"
            + " %s cannot reach this node; if they need to, set %s to \"[::]:%s\" or to an"
            + " address of this host",
        setting.key(), address.getPort(), clients, setting.key(), address.getPort());
  }
}
