package bindery.deploy.testbed.kea;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Builds the Kea configuration of each server in an HA pair. Each server has the Bindery connector
 * on its own host as an additional backup, and detects a failed partner quickly.
 */
final class KeaHaPairConfig {
  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();

  // A hub listens on a separate port for each relationship.
  private static final int PORT = 8_005;
  private static final int SECOND_RELATIONSHIP_PORT = 8_007;

  private final KeaVersion version;
  private final KeaHaMode mode;
  private final KeaLeaseBackend backend;

  KeaHaPairConfig(KeaVersion version, KeaHaMode mode, KeaLeaseBackend backend) {
    this.version = version;
    this.mode = mode;
    this.backend = backend;
  }

  /** Returns the configuration of the server on a host. */
  String forHost(int host) throws IOException {
    Path hooks = version.hooksDirectory();
    String lines =
        """
        "store-extended-info": true,
        "cache-max-age": 0,
        "multi-threading": { "enable-multi-threading": true, "thread-pool-size": 4 },
        "hooks-libraries": [
          %s
          { "library": "%s" },
          { "library": "%s", "parameters": { "high-availability": [ %s ] } }
        ],
        """
            .formatted(
                backend != KeaLeaseBackend.FILE && version.hasDatabaseHook()
                    ? "{ \"library\": \""
                        + hooks.resolve("libdhcp_" + backend.driver() + ".so")
                        + "\" },"
                    : "",
                hooks.resolve("libdhcp_lease_cmds.so"),
                hooks.resolve("libdhcp_ha.so"),
                relationships(host));
    String all =
        KeaTestConfig.build(
            "eth0/" + KeaHostNamespaces.ipv6Address(host),
            "0A0B0" + host,
            backend.keaSettings(host),
            lines);
    return switch (mode) {
      case HOT_STANDBY, PASSIVE_BACKUP, INDEPENDENT -> all;
      case LOAD_BALANCING -> withSplitPools(all);
      case HUB_AND_SPOKE -> withHubAndSpokeLinks(host, all);
    };
  }

  private String relationships(int host) {
    return switch (mode) {
      case HOT_STANDBY -> relationship(host, "primary", "standby", 1);
      case LOAD_BALANCING -> relationship(host, "primary", "secondary", 1);
      case PASSIVE_BACKUP -> relationship(host, "primary", "backup", 1);
      case INDEPENDENT -> withoutPartner(host);
      case HUB_AND_SPOKE ->
          switch (host) {
            case 1 -> relationship(1, "primary", "standby", 1);
            case 2 ->
                relationship(2, "primary", "standby", 1)
                    + ", "
                    + relationship(2, "primary", "standby", 3);
            default -> relationship(3, "primary", "standby", 3);
          };
    };
  }

  private static String withoutPartner(int host) {
    return """
    {
      "this-server-name": "kea", "mode": "passive-backup",
      "multi-threading": { "enable-multi-threading": true, "http-dedicated-listener": true },
      "peers": [
        { "name": "kea", "url": "http://%s:8005/", "role": "primary" },
        { "name": "bindery", "url": "http://127.0.0.1:8765/", "role": "backup" }
      ]
    }
    """
        .formatted(KeaHostNamespaces.ipv4Address(host));
  }

  // Returns this host's view of the relationship between a partner and server 2. No two
  // relationships may share a server name.
  private String relationship(int host, String partnerRole, String server2Role, int partner) {
    String standby = "kea2" + (partner == 1 ? "" : "of" + partner);
    return """
    {
      "this-server-name": "%s", "mode": "%s",
      "heartbeat-delay": 1000, "max-response-delay": 3000, "max-unacked-clients": 0,
      "send-lease-updates": %s, "sync-leases": %s,
      "multi-threading": {
        "enable-multi-threading": true, "http-dedicated-listener": true,
        "http-listener-threads": 4, "http-client-threads": 4
      },
      "peers": [
        { "name": "kea%d", "url": "http://%s:8005/", "role": "%s" },
        { "name": "%s", "url": "http://%s:%d/", "role": "%s" },
        {
          "name": "bindery%d", "url": "http://127.0.0.1:8765/", "role": "backup",
          "auto-failover": false
        }
      ]
    }
    """
        .formatted(
            host == 2 ? standby : "kea" + host,
            mode == KeaHaMode.HUB_AND_SPOKE ? KeaHaMode.HOT_STANDBY : mode,
            backend.sendsLeaseUpdates(),
            backend.sendsLeaseUpdates(),
            partner,
            KeaHostNamespaces.ipv4Address(partner),
            partnerRole,
            standby,
            KeaHostNamespaces.ipv4Address(2),
            partner == 1 ? PORT : SECOND_RELATIONSHIP_PORT,
            server2Role,
            partner);
  }

  private String withSplitPools(String config) throws IOException {
    JsonNode root = MAPPER.readTree(config);
    KeaPoolSplitter splitter = new KeaPoolSplitter(version);
    for (JsonNode subnet : root.get("Dhcp6").get("subnet6")) {
      splitter.split(subnet);
    }
    for (JsonNode network : root.get("Dhcp6").get("shared-networks")) {
      for (JsonNode subnet : network.get("subnet6")) {
        splitter.split(subnet);
      }
    }
    return root.toPrettyString();
  }

  // Each spoke keeps only its own links, and the hub labels each link with its spoke.
  private static String withHubAndSpokeLinks(int host, String config)
      throws JsonProcessingException {
    JsonNode root = MAPPER.readTree(config);
    ObjectNode dhcp = (ObjectNode) root.get("Dhcp6");
    if (host == 1) {
      dhcp.remove("shared-networks");
    } else if (host == 3) {
      dhcp.remove("subnet6");
    } else {
      dhcp.get("subnet6").forEach(subnet -> assignToServer(subnet, "kea1"));
      dhcp.get("shared-networks").forEach(network -> assignToServer(network, "kea3"));
    }
    return root.toPrettyString();
  }

  private static void assignToServer(JsonNode link, String server) {
    ((ObjectNode) link).putObject("user-context").put("ha-server-name", server);
  }
}
