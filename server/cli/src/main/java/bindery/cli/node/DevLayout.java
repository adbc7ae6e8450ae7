package bindery.cli.node;

import bindery.node.config.LeasequerySettings;
import bindery.node.config.NodeSettings;
import bindery.node.config.Setting;
import bindery.util.DevPorts;
import java.nio.file.Path;
import java.util.List;

/**
 * Assigns files and ports to the nodes of a development cluster. Node i uses base + 10 (i - 1),
 * plus 1 for leasequery, 2 for the API, 3 for Raft and 4 for HTTP.
 */
record DevLayout(Path directory, int nodes, int basePort) {
  private static final String HOST = "127.0.0.1";

  String name(int node) {
    return "n" + node;
  }

  Path nodeDirectory(int node) {
    return directory.resolve(name(node));
  }

  Path dataDirectory(int node) {
    return nodeDirectory(node).resolve("data");
  }

  Path configFile(int node) {
    return nodeDirectory(node).resolve("bindery.yaml");
  }

  Path pidFile(int node) {
    return nodeDirectory(node).resolve("pid");
  }

  Path logFile(int node) {
    return nodeDirectory(node).resolve("log");
  }

  String leasequery(int node) {
    return endpoint(node, DevPorts.LEASEQUERY);
  }

  String api(int node) {
    return endpoint(node, DevPorts.API);
  }

  String raft(int node) {
    return endpoint(node, DevPorts.RAFT);
  }

  String http(int node) {
    return endpoint(node, DevPorts.HTTP);
  }

  private String endpoint(int node, int portOffset) {
    return HOST + ":" + (basePort + DevPorts.STRIDE * (node - 1) + portOffset);
  }

  int highestPort() {
    return basePort + DevPorts.STRIDE * (nodes - 1) + DevPorts.HTTP;
  }

  /** The options that each node's configuration file sets individually. */
  static final List<Setting<?>> PER_NODE_SETTINGS =
      List.of(
          NodeSettings.CLUSTER,
          NodeSettings.NODE,
          NodeSettings.DATA,
          NodeSettings.MEMBERS,
          NodeSettings.RAFT_LISTEN,
          NodeSettings.API_LISTEN,
          NodeSettings.HTTP_LISTEN,
          LeasequerySettings.LISTEN);

  String configText(int node) {
    StringBuilder members = new StringBuilder();
    for (int i = 1; i <= nodes; i++) {
      members.append("  ").append(name(i)).append(": \"").append(raft(i)).append("\"\n");
    }
    return """
    cluster: dev
    node: %s
    data: %s
    members:
    %sraft:
      listen: "%s"
    api:
      listen: "%s"
    http:
      listen: "%s"
    leasequery:
      listen: "%s"
      active: any
    """
        .formatted(
            name(node),
            dataDirectory(node),
            members,
            raft(node),
            api(node),
            http(node),
            leasequery(node));
  }
}
