package bindery.node.config;

import bindery.model.HostPort;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Warns when the API or leasequery port is bound to loopback although members run on other hosts.
 * This may be intended, so only the configuration check reports it.
 */
public final class LoopbackWarnings {
  private LoopbackWarnings() {}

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
