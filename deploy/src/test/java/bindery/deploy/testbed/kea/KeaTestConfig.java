package bindery.deploy.testbed.kea;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds the Kea configuration for the tests. It has three relayed links: one is a shared network,
 * and one has leases short enough to expire during a test.
 */
public final class KeaTestConfig {
  private static final String EAST = "2001:db8:a::1";
  private static final String WEST = "2001:db8:b::1";
  private static final String CAMPUS = "2001:db8:c:1::1";

  // The subnet with 20-second leases, behind two chained relays.
  private static final long SHORT_LIFETIME_SUBNET = 3;

  /** The settings for a lease file that is cleaned up every five seconds. */
  public static final String MEMFILE =
      """
      "type": "memfile", "persist": true, "name": "/var/lib/kea/kea-leases6.csv",
      "lfc-interval": 5
      """;

  private static final String TEMPLATE =
      """
      {
        "Dhcp6": {
          "interfaces-config": { "interfaces": [ "%s" ] },
          "server-id": {
            "type": "EN", "enterprise-id": 32473, "identifier": "%s", "persist": false
          },
          "control-socket": { "socket-type": "unix", "socket-name": "/run/kea/control" },
          "lease-database": { %s },
          "expired-leases-processing": { "reclaim-timer-wait-time": 2 },
          // what Bindery adds
      %s
          "preferred-lifetime": 43200,
          "valid-lifetime": 86400,
          "subnet6": [
            {
              "id": 1,
              "subnet": "2001:db8:a::/48",
              "relay": { "ip-addresses": [ "2001:db8:a::1" ] },
              "rapid-commit": true,
              "pools": [ { "pool": "2001:db8:a:1::/64" } ],
              "pd-pools": [ { "prefix": "3fff:a::", "prefix-len": 32, "delegated-len": 56 } ]
            },
            {
              "id": 3,
              "subnet": "2001:db8:b::/48",
              "relay": { "ip-addresses": [
                "2001:db8:b::1", "2001:db8:b::2", "2001:db8:b::3", "2001:db8:bb::1"
              ] },
              "rapid-commit": true,
              "preferred-lifetime": 10,
              "valid-lifetime": 20,
              "pools": [ { "pool": "2001:db8:b:1::/64" } ],
              "pd-pools": [ { "prefix": "3fff:b::", "prefix-len": 32, "delegated-len": 60 } ]
            }
          ],
          "shared-networks": [
            {
              "name": "campus",
              "relay": { "ip-addresses": [ "2001:db8:cc::1" ] },
              "rapid-commit": true,
              "subnet6": [
                {
                  "id": 10,
                  "subnet": "2001:db8:c:1::/64",
                  "pools": [ { "pool": "2001:db8:c:1::100-2001:db8:c:1::1ff" } ],
                  "pd-pools": [ { "prefix": "3fff:c::", "prefix-len": 48, "delegated-len": 56 } ]
                },
                {
                  "id": 11,
                  "subnet": "2001:db8:c:2::/64",
                  "preferred-lifetime": 4294967295,
                  "valid-lifetime": 4294967295,
                  "pools": [ { "pool": "2001:db8:c:2::/64" } ],
                  "pd-pools": [
                    { "prefix": "3fff:c:8000::", "prefix-len": 36, "delegated-len": 56 }
                  ]
                }
              ]
            }
          ],
          "loggers": [
            {
              "name": "kea-dhcp6",
              "severity": "WARN",
              "output_options": [ { "output": "stdout" } ]
            },
            {
              "name": "kea-dhcp6.dhcp6",
              "severity": "INFO",
              "output_options": [ { "output": "stdout" } ]
            },
            {
              "name": "kea-dhcp6.dhcpsrv",
              "severity": "INFO",
              "output_options": [ { "output": "stdout" } ]
            },
            {
              "name": "kea-dhcp6.ha-hooks",
              "severity": "INFO",
              "output_options": [ { "output": "stdout" } ]
            }
          ]
        }
      }
      """;

  private KeaTestConfig() {}

  /**
   * Returns the configuration with additional lines.
   *
   * @param lines members of {@code Dhcp6}, each followed by a comma; may be empty
   */
  public static String build(String lines) {
    return build("lo/" + KeaTestbed.KEA_ADDRESS, "0A0B0C", MEMFILE, lines);
  }

  /**
   * Returns the configuration of a server with its own address and DUID.
   *
   * @param listen the interface and the address on it
   * @param identifier the DUID's identifier, in hexadecimal
   * @param leaseDatabase the content of {@code lease-database}
   */
  public static String build(String listen, String identifier, String leaseDatabase, String lines) {
    return TEMPLATE.formatted(listen, identifier, leaseDatabase, lines);
  }

  /** Returns the lines that make Kea store relay data and let a test list all leases. */
  public static String leaseCommandLines() throws IOException {
    return """
    "store-extended-info": true,
    "hooks-libraries": [ { "library": "%s" } ],
    """
        .formatted(hooksDirectory().resolve("libdhcp_lease_cmds.so"));
  }

  /**
   * Returns the lines that make Kea store relay data and send each exchange to Bindery as its HA
   * backup.
   *
   * @param waitForBackupAck whether Kea answers a client only after Bindery has acknowledged
   */
  public static String haBackupLines(boolean waitForBackupAck) throws IOException {
    Path hooks = hooksDirectory();
    return """
    "store-extended-info": true,
    "multi-threading": { "enable-multi-threading": true, "thread-pool-size": 4 },
    "hooks-libraries": [
      { "library": "%s" },
      { "library": "%s", "parameters": { "high-availability": [ {
        "this-server-name": "kea1", "mode": "passive-backup", "wait-backup-ack": %s,
        "multi-threading": {
          "enable-multi-threading": true, "http-dedicated-listener": true,
          "http-listener-threads": 4, "http-client-threads": 4
        },
        "peers": [
          { "name": "kea1", "url": "http://127.0.0.1:8005/", "role": "primary" },
          { "name": "bindery", "url": "http://127.0.0.1:8765/", "role": "backup" }
        ]
      } ] } }
    ],
    """
        .formatted(
            hooks.resolve("libdhcp_lease_cmds.so"),
            hooks.resolve("libdhcp_ha.so"),
            waitForBackupAck);
  }

  /** Returns an address on the link of a subnet. */
  public static String linkAddress(long subnet) {
    return subnet == 1 ? EAST : subnet == SHORT_LIFETIME_SUBNET ? WEST : CAMPUS;
  }

  /** Returns one address on each link. */
  public static List<String> linkAddresses() {
    return List.of(EAST, WEST, CAMPUS);
  }

  /** Finds the hooks directory, whose path on Debian contains the architecture. */
  public static Path hooksDirectory() throws IOException {
    try (Stream<Path> architectures = Files.list(Path.of("/usr/lib"))) {
      return architectures
          .map(architecture -> architecture.resolve("kea/hooks"))
          .filter(Files::isDirectory)
          .findFirst()
          .orElseThrow(() -> new IOException("no Kea hook libraries in /usr/lib/*/kea/hooks"));
    }
  }
}
