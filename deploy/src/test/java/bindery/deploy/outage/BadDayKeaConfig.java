package bindery.deploy.outage;

import bindery.deploy.testbed.kea.HaRelationship;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.deploy.testbed.kea.KeaVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Chooses the configuration of one Kea server of a {@link BadDay}. Each port of the router has a
 * subnet, whose id is the port's number.
 */
final class BadDayKeaConfig {
  static final Duration LIFETIME = Duration.ofMinutes(30);
  static final Duration SHORT_LIFETIME = Duration.ofMinutes(10);
  static final int INITIAL_PREFIX_LENGTH = 56;
  static final int CHANGED_PREFIX_LENGTH = 52;
  static final int INNER_PREFIX_LENGTH = 60;

  /** The id of a further subnet of port 1, in which the router has no address. */
  static final int OVERFLOW_SUBNET = 3;

  private final BadDay day;
  private final int host;
  private boolean arePortsShared = true;
  private int prefixLength = INITIAL_PREFIX_LENGTH;
  private Path leaseFile = Path.of(KeaConfig.LEASE_FILE);

  BadDayKeaConfig(BadDay day, int host) {
    this.day = day;
    this.host = host;
  }

  /** Makes each port a separate link. Until then, all subnets form one shared network. */
  void separatePorts() {
    arePortsShared = false;
  }

  int prefixLength() {
    return prefixLength;
  }

  void setPrefixLength(int length) {
    prefixLength = length;
  }

  void renameLeaseFile() {
    leaseFile = leaseFile.resolveSibling("dhcp6.leases");
  }

  Path leaseFileName() {
    return leaseFile.getFileName();
  }

  /** Returns the configuration with the subnets of these ports. */
  KeaConfig build(List<Integer> ports) throws IOException {
    // Kea's timers do not follow skipped time, so the drill triggers the reclamation by command.
    KeaConfig config =
        new KeaConfig(KeaVersion.SID, host)
            .leaseFile(leaseFile.toString(), 0)
            .reclaimEvery(0)
            .withoutLeaseCache()
            .set("valid-lifetime", LIFETIME.toSeconds())
            .set("min-valid-lifetime", day.shortestLifetime().toSeconds())
            .set("max-valid-lifetime", LIFETIME.toSeconds())
            .set("preferred-lifetime", LIFETIME.toSeconds())
            .set("min-preferred-lifetime", 1)
            .set("max-preferred-lifetime", LIFETIME.toSeconds())
            .log("INFO", "kea-dhcp6");
    if (day.has(BadDay.Feature.HAPROXY)) {
      config.leasequeryHook();
    }
    if (day.setup().usesHaHook()) {
      config.hook("lease_cmds").haHook(relationship());
    }
    boolean hasOverflow = day.has(BadDay.Feature.OVERFLOW_SUBNET);
    for (int port : ports) {
      if (arePortsShared || (hasOverflow && port == 1)) {
        config.sharedNetwork("town", subnet(port));
      } else {
        config.subnets(subnet(port));
      }
    }
    return hasOverflow ? config.sharedNetwork("town", subnet(OVERFLOW_SUBNET)) : config;
  }

  private KeaSubnet subnet(int id) {
    return KeaSubnet.numbered(id).prefixes("3fff:" + id + "::/32", prefixLength);
  }

  private HaRelationship relationship() {
    boolean isPair = day.setup().serverCount() == 2;
    int primary = isPair ? 1 : host;
    HaRelationship relationship =
        new HaRelationship("kea" + host, isPair ? "hot-standby" : "passive-backup")
            .failoverAfter(Duration.ofSeconds(5))
            .peer("kea" + primary, HaRelationship.url(primary), "primary");
    if (isPair) {
      relationship.peer("kea2", HaRelationship.url(2), "standby");
    }
    return relationship.feeder();
  }
}
