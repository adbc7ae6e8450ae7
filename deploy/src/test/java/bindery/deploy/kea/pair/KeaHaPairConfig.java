package bindery.deploy.kea.pair;

import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.LoadNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/**
 * Chooses the Kea configuration of each server in an HA pair. Each server has the Bindery connector
 * on its own host as an additional backup, and detects a failed partner quickly.
 */
final class KeaHaPairConfig {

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
  KeaConfig forHost(int host) throws IOException {
    KeaConfig config = LoadNetwork.keaConfig(version, host).withoutLeaseCache().multiThreaded();
    if (backend != KeaLeaseBackend.FILE) {
      config.set("lease-database", backend.keaSettings(host));
      if (version.hasDatabaseHook()) {
        config.hook(backend.driver());
      }
    }
    config.hook("lease_cmds");
    return switch (mode) {
      case HOT_STANDBY -> config.haHook(relationship(host, "standby", 1));
      case LOAD_BALANCING ->
          config
              .haHook(relationship(host, "secondary", 1))
              .editSubnets(new KeaPoolSplitter(version)::split);
      case PASSIVE_BACKUP -> config.haHook(relationship(host, "backup", 1));
      case INDEPENDENT ->
          config.haHook(HaRelationship.feederOnly("kea", host).dedicatedListener(0));
      case HUB_AND_SPOKE -> hubOrSpoke(config, host);
    };
  }

  // Each spoke keeps only its own links, and the hub labels each link with its spoke.
  private KeaConfig hubOrSpoke(KeaConfig config, int host) throws IOException {
    if (host != 2) {
      return config
          .haHook(relationship(host, "standby", host))
          .remove(host == 1 ? "shared-networks" : "subnet6");
    }
    return config
        .haHook(relationship(host, "standby", 1), relationship(host, "standby", 3))
        .sharedNetwork("campus", Map.of("user-context", Map.of("ha-server-name", "kea3")))
        .editSubnets(
            subnet -> {
              if (subnet.has("relay")) { // the subnets of the campus inherit their relay and label
                subnet.putObject("user-context").put("ha-server-name", "kea1");
              }
            });
  }

  // Returns this host's view of the relationship between a primary and server 2. No two
  // relationships may share a server name.
  private HaRelationship relationship(int host, String server2Role, int primary) {
    String server2 = "kea2" + (primary == 1 ? "" : "of" + primary);
    String server2Url =
        "http://%s:%d/"
            .formatted(
                KeaHostNamespaces.ipv4Address(2), primary == 1 ? PORT : SECOND_RELATIONSHIP_PORT);
    KeaHaMode keaMode = mode == KeaHaMode.HUB_AND_SPOKE ? KeaHaMode.HOT_STANDBY : mode;
    return new HaRelationship(host == 2 ? server2 : "kea" + host, keaMode.toString())
        .failoverAfter(Duration.ofSeconds(3))
        .set("send-lease-updates", backend.sendsLeaseUpdates())
        .set("sync-leases", backend.sendsLeaseUpdates())
        .dedicatedListener(4)
        .peer("kea" + primary, HaRelationship.url(primary), "primary")
        .peer(server2, server2Url, server2Role)
        .peer(
            Map.of(
                "name",
                "bindery" + primary,
                "url",
                HaRelationship.FEEDER_URL,
                "role",
                "backup",
                "auto-failover",
                false));
  }
}
