package bindery.deploy.testbed.kea;

import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Describes the access network of {@code KeaTruthRun}: the ports of the relay that this host plays,
 * and the configuration by which Kea chooses a subnet for each in another way.
 */
public final class SubscriberNetwork {
  public static final String SERVER_DUID = "000200007ed90a0b0c";
  public static final long DSL_LIFETIME_SECONDS = 4;

  @SuppressWarnings("AddressSelection") // Kea listens only on the IPv6 loopback address
  public static final InetSocketAddress KEA_LEASEQUERY = new InetSocketAddress("::1", 5_547);

  /** One address in each of Kea's subnets. */
  public static final List<String> SUBNETS =
      IntStream.rangeClosed(1, 5).mapToObj("2001:db8:%d::1"::formatted).toList();

  /** A relay's port, with the link-address that it sends and an address on its clients' link. */
  public enum Port {
    /** Kea chooses its subnet by the link-address. */
    FIBRE("2001:db8:1::1", "2001:db8:1::1"),
    /** Kea chooses by {@code relay}. Its leases expire during a run. */
    DSL("2001:db8:f2::1", "2001:db8:2::1"),
    /** Kea chooses by {@code interface-id}. The link-address is that of {@link #FIBRE}. */
    VLAN("2001:db8:1::1", "2001:db8:3::1"),
    /** A shared network of two subnets. */
    CABLE("2001:db8:4::1", "2001:db8:4::1"),
    /** Belongs to a relay at another site, which shares the subnet of {@link #FIBRE}. */
    REMOTE("2001:db8:f9::1", "2001:db8:1::1");

    public final String linkAddress;
    public final String link;

    Port(String linkAddress, String link) {
      this.linkAddress = linkAddress;
      this.link = link;
    }

    public String device() {
      return name().toLowerCase(Locale.ROOT);
    }

    public byte[] relayId() {
      return HexFormat.of().parseHex("0003000102005e10000" + (this == REMOTE ? 2 : 1));
    }
  }

  public static final String HA_HOOK =
      """
      , { "library": "%s/libdhcp_ha.so", "parameters": { "high-availability": [ {
        "this-server-name": "kea1", "mode": "passive-backup",
        "peers": [
          { "name": "kea1", "url": "http://127.0.0.1:8005/", "role": "primary" },
          { "name": "bindery", "url": "http://127.0.0.1:8765/", "role": "backup" }
        ]
      } ] } }
      """;

  private static final String CONFIG =
      """
      { "Dhcp6": {
        "interfaces-config": { "interfaces": [ "lo/%1$s" ] },
        "server-id": { "type": "EN", "enterprise-id": 32473, "identifier": "0A0B0C", "persist": false },
        "control-socket": { "socket-type": "unix", "socket-name": "control" },
        "lease-database": { %2$s },
        "expired-leases-processing": { "reclaim-timer-wait-time": 1 },
        "store-extended-info": true,
        "valid-lifetime": 86400,
        "hooks-libraries": [
          { "library": "%3$s/libdhcp_lease_cmds.so" },
          { "library": "%3$s/libdhcp_lease_query.so", "parameters": {
            "requesters": [ "::1" ],
            "advanced": { "bulk-query-enabled": true, "extended-info-tables-enabled": true,
              "lease-query-ip": "::1", "lease-query-tcp-port": 5547 } } }
          %4$s
        ],
        "subnet6": [
          { "id": 1, "subnet": "2001:db8:1::/64", "rapid-commit": true, "cache-threshold": 0.0,
            "relay": { "ip-addresses": [ "2001:db8:f9::1" ] },
            "pools": [ { "pool": "2001:db8:1:0:1::/80" } ],
            "pd-pools": [ { "prefix": "3fff:1::", "prefix-len": 40, "delegated-len": 56 } ] },
          { "id": 2, "subnet": "2001:db8:2::/64", "rapid-commit": true, "valid-lifetime": %6$d,
            "cache-threshold": 0.0,
            "relay": { "ip-addresses": [ "2001:db8:f2::1" ] },
            "pools": [ { "pool": "2001:db8:2::100/124" } ],
            "pd-pools": [ { "prefix": "3fff:2::", "prefix-len": 52, "delegated-len": 56 } ] },
          { "id": 3, "subnet": "2001:db8:3::/64", "rapid-commit": true, "interface-id": "vlan",
            "pools": [ { "pool": "2001:db8:3:0:1::/80" } ],
            "pd-pools": [ { "prefix": "3fff:3::", "prefix-len": 40, "delegated-len": 56 } ],
            "reservations": [ %5$s ] }
        ],
        "shared-networks": [ { "name": "cable", "rapid-commit": true, "cache-threshold": 0.0, "subnet6": [
          { "id": 4, "subnet": "2001:db8:4::/64",
            "pools": [ { "pool": "2001:db8:4::100/126" } ],
            "pd-pools": [ { "prefix": "3fff:4::", "prefix-len": 54, "delegated-len": 56 } ] },
          { "id": 5, "subnet": "2001:db8:5::/64",
            "pools": [ { "pool": "2001:db8:5:0:1::/80" } ],
            "pd-pools": [ { "prefix": "3fff:5::", "prefix-len": 40, "delegated-len": 56 } ] }
        ] } ],
        "loggers": [
          { "name": "kea-dhcp6", "severity": "WARN", "output-options": [ { "output": "stdout" } ] },
          { "name": "kea-dhcp6.dhcpsrv", "severity": "INFO", "output-options": [ { "output": "stdout" } ] }
        ]
      } }
      """;

  private SubscriberNetwork() {}

  /**
   * Returns Kea's configuration.
   *
   * @param reserved the DUIDs that have a prefix outside the pools on {@link Port#VLAN}
   */
  public static String keaConfig(boolean hasBackup, List<String> reserved) throws IOException {
    Path hooks = KeaVersion.SID.hooksDirectory();
    String reservations =
        IntStream.range(0, reserved.size())
            .mapToObj(
                i ->
                    "{ \"duid\": \"%s\", \"prefixes\": [ \"3fff:ee:%x::/48\" ] }"
                        .formatted(reserved.get(i), i + 1))
            .collect(Collectors.joining(", "));
    return CONFIG.formatted(
        KeaTestbed.KEA_ADDRESS,
        KeaTestConfig.MEMFILE,
        hooks,
        hasBackup ? HA_HOOK.formatted(hooks) : "",
        reservations,
        DSL_LIFETIME_SECONDS);
  }

  /** Creates this host's ports. */
  public static void createPorts() {
    for (Port port : List.of(Port.FIBRE, Port.DSL, Port.VLAN, Port.CABLE)) {
      String address = port == Port.VLAN ? port.link : port.linkAddress;
      SystemCommands.run(
          "ip link add %1$s up type veth peer name %1$s-far".formatted(port.device()));
      SystemCommands.run("ip address add %s/64 dev %s nodad".formatted(address, port.device()));
    }
  }
}
