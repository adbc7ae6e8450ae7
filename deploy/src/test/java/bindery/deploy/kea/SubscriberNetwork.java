package bindery.deploy.kea;

import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Describes the access network of {@code KeaTruthRun}: the ports of the relay that this host plays,
 * and the configuration by which Kea chooses a subnet for each in another way.
 */
public final class SubscriberNetwork {
  public static final long DSL_LIFETIME_SECONDS = 4;
  public static final int CLEANUP_SECONDS = 5;

  @SuppressWarnings("AddressSelection") // Kea listens only on the IPv6 loopback address
  public static final InetSocketAddress KEA_LEASEQUERY =
      new InetSocketAddress("::1", KeaConfig.LEASEQUERY_PORT);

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

  private SubscriberNetwork() {}

  /**
   * Returns Kea's configuration.
   *
   * @param reserved the DUIDs that have a prefix outside the pools on {@link Port#VLAN}
   */
  public static KeaConfig keaConfig(boolean hasBackup, List<String> reserved) throws IOException {
    KeaSubnet fibre =
        KeaSubnet.numbered(1)
            .set("cache-threshold", 0.0)
            .relays(Port.REMOTE.linkAddress)
            .addresses("2001:db8:1:0:1::/80")
            .prefixes("3fff:1::/40", 56);
    KeaSubnet dsl =
        KeaSubnet.numbered(2)
            .set("valid-lifetime", DSL_LIFETIME_SECONDS)
            .set("cache-threshold", 0.0)
            .relays(Port.DSL.linkAddress)
            .addresses("2001:db8:2::100/124")
            .prefixes("3fff:2::/52", 56);
    KeaSubnet vlan =
        KeaSubnet.numbered(3)
            .set("interface-id", Port.VLAN.device())
            .addresses("2001:db8:3:0:1::/80")
            .prefixes("3fff:3::/40", 56);
    for (int i = 0; i < reserved.size(); i++) {
      vlan.reserve(reserved.get(i), "3fff:ee:%x::/48".formatted(i + 1));
    }
    KeaConfig config =
        new KeaConfig(KeaVersion.SID)
            .leaseFile(KeaConfig.LEASE_FILE, CLEANUP_SECONDS)
            .reclaimEvery(1)
            .set("valid-lifetime", 86_400)
            .log("INFO", "kea-dhcp6.dhcpsrv")
            .hook("lease_cmds")
            .leasequeryHook()
            .subnets(fibre, dsl, vlan)
            .sharedNetwork(
                "cable",
                Map.of("rapid-commit", true, "cache-threshold", 0.0),
                new KeaSubnet(4, "2001:db8:4::/64")
                    .addresses("2001:db8:4::100/126")
                    .prefixes("3fff:4::/54", 56),
                new KeaSubnet(5, "2001:db8:5::/64")
                    .addresses("2001:db8:5:0:1::/80")
                    .prefixes("3fff:5::/40", 56));
    return hasBackup
        ? config.haHook(HaRelationship.feederOnly("kea1", 0).dedicatedListener(0))
        : config;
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
