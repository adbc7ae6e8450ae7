package bindery.deploy.testbed.load;

import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Describes the network of the {@link DhcpLoadGenerator}. It has three relayed links: one is a
 * shared network, and one has leases short enough to expire during a test.
 */
public final class LoadNetwork {
  private static final String EAST = "2001:db8:a::1";
  private static final String WEST = "2001:db8:b::1";
  private static final String CAMPUS = "2001:db8:c:1::1";

  /** The subnet with 20-second leases, behind two chained relays. */
  public static final long SHORT_LIFETIME_SUBNET = 3;

  private static final long INFINITE = 0xffff_ffffL;

  private LoadNetwork() {}

  /** Returns a configuration without hooks, whose lease file is cleaned up every five seconds. */
  public static KeaConfig keaConfig(KeaVersion version, int host) {
    return new KeaConfig(version, host)
        .leaseFile(KeaConfig.LEASE_FILE, 5)
        .reclaimEvery(2)
        .set("preferred-lifetime", 43_200)
        .set("valid-lifetime", 86_400)
        .log("INFO", "kea-dhcp6.dhcp6", "kea-dhcp6.dhcpsrv", "kea-dhcp6.ha-hooks")
        .subnets(
            new KeaSubnet(1, "2001:db8:a::/48")
                .relays(EAST)
                .rapidCommit()
                .addresses("2001:db8:a:1::/64")
                .prefixes("3fff:a::/32", 56),
            new KeaSubnet(SHORT_LIFETIME_SUBNET, "2001:db8:b::/48")
                .relays(WEST, "2001:db8:b::2", "2001:db8:b::3", "2001:db8:bb::1")
                .rapidCommit()
                .lifetimes(10, 20)
                .addresses("2001:db8:b:1::/64")
                .prefixes("3fff:b::/32", 60))
        .sharedNetwork(
            "campus",
            Map.of(
                "relay", Map.of("ip-addresses", List.of("2001:db8:cc::1")), "rapid-commit", true),
            new KeaSubnet(10, "2001:db8:c:1::/64")
                .addresses("2001:db8:c:1::100-2001:db8:c:1::1ff")
                .prefixes("3fff:c::/48", 56),
            new KeaSubnet(11, "2001:db8:c:2::/64")
                .lifetimes(INFINITE, INFINITE)
                .addresses("2001:db8:c:2::/64")
                .prefixes("3fff:c:8000::/36", 56));
  }

  /** Returns the configuration of a Kea for a {@code kea-csv} feeder. */
  public static KeaConfig forCsvFeeder(KeaVersion version) throws IOException {
    return keaConfig(version, 0).hook("lease_cmds").withoutLeaseCache();
  }

  /**
   * Returns the configuration of the installed Kea for a {@code kea-ha} feeder.
   *
   * @param waitForBackupAck whether Kea answers a client only after Bindery has acknowledged
   */
  public static KeaConfig forHaFeeder(boolean waitForBackupAck) throws IOException {
    return keaConfig(KeaVersion.INSTALLED, 0)
        .multiThreaded()
        .hook("lease_cmds")
        .haHook(
            HaRelationship.feederOnly("kea1", 0)
                .set("wait-backup-ack", waitForBackupAck)
                .dedicatedListener(4));
  }

  /** Returns an address on the link of a subnet. */
  public static String linkAddress(long subnet) {
    return subnet == 1 ? EAST : subnet == SHORT_LIFETIME_SUBNET ? WEST : CAMPUS;
  }

  /** Returns one address on each link. */
  public static List<String> linkAddresses() {
    return List.of(EAST, WEST, CAMPUS);
  }
}
