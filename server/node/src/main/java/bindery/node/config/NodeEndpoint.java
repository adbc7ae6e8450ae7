package bindery.node.config;

import bindery.model.HostPort;
import bindery.tls.TlsFiles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds the part of a node's configuration that a program on the same host needs to call the node.
 *
 * @param api the address to connect to, which is never a wildcard
 */
public record NodeEndpoint(String cluster, String node, HostPort api, Optional<TlsFiles> tls) {
  /** The configuration file of the packaged service. */
  public static final Path SERVICE_CONFIG = Path.of("/etc/bindery/bindery.yaml");

  /**
   * Reads a configuration file, without the environment. Errors in other options are ignored,
   * because a running node ignores them too, and its operator needs the commands to find them.
   *
   * @throws ConfigException if the file is unreadable, or one of the needed options is invalid
   */
  public static NodeEndpoint read(Path file) throws ConfigException {
    ConfigProblems problems = new ConfigProblems();
    List<Setting<?>> all = NodeSettings.all();
    ConfigValues values =
        ConfigValues.read(
            Map.of(), Map.of(), ConfigFileParser.read(file, all, problems), all, problems);
    boolean isUnreadable = !problems.isEmpty() && all.stream().noneMatch(values::isSet);
    if (isUnreadable
        || Stream.<Setting<?>>of(NodeSettings.CLUSTER, NodeSettings.NODE, NodeSettings.API_LISTEN)
            .anyMatch(setting -> values.find(setting) == null)
        || (TlsConfig.isConfigured(values) && TlsConfig.files(values).isEmpty())) {
      TlsConfig.checkConfig(values, problems);
      throw new ConfigException(problems.list());
    }
    return new NodeEndpoint(
        values.get(NodeSettings.CLUSTER),
        values.get(NodeSettings.NODE),
        connectAddress(values.get(NodeSettings.API_LISTEN)),
        TlsConfig.files(values));
  }

  /** Returns the address at which this host reaches one of its own listeners. */
  private static HostPort connectAddress(InetSocketAddress listen) {
    InetAddress host =
        listen.getAddress().isAnyLocalAddress()
            ? InetAddress.getLoopbackAddress()
            : listen.getAddress();
    return HostPort.parse(NodeConfig.formatAddress(new InetSocketAddress(host, listen.getPort())));
  }
}
