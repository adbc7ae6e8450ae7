package bindery.deploy.outage;

import static java.util.stream.Collectors.joining;

import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaVersion;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the configuration of one Kea server of a {@link BadDay}. Each port of the router has a
 * subnet, whose id is the port's number.
 */
final class BadDayKeaConfig {
  static final Duration LIFETIME = Duration.ofMinutes(30);
  static final int INITIAL_PREFIX_LENGTH = 56;
  static final int CHANGED_PREFIX_LENGTH = 52;

  /** The id of a further subnet of port 1, in which the router has no address. */
  static final int OVERFLOW_SUBNET = 3;

  // Kea's timers do not follow skipped time, so the drill triggers the reclamation by command.
  private static final String TEMPLATE =
      """
      { "Dhcp6": {
        "interfaces-config": { "interfaces": [ "eth0/%1$s" ] },
        "server-id": { "type": "EN", "enterprise-id": 32473, "identifier": "0A0B0%2$d", "persist": false },
        "control-socket": { "socket-type": "unix", "socket-name": "/run/kea/control" },
        "lease-database": { "type": "memfile", "name": "/var/lib/kea/kea-leases6.csv", "lfc-interval": 0 },
        "expired-leases-processing": { "reclaim-timer-wait-time": 0 },
        "store-extended-info": true,
        "cache-max-age": 0,
        "valid-lifetime": %3$d,
        "preferred-lifetime": %3$d, "min-preferred-lifetime": 1, "max-preferred-lifetime": %3$d,
        "hooks-libraries": [ %4$s ],
        %5$s,
        "loggers": [ { "name": "kea-dhcp6", "severity": "INFO", "output-options": [ { "output": "stdout" } ] } ]
      } }
      """;

  private final BadDay day;
  private final int host;
  private boolean arePortsShared = true;
  private int prefixLength = INITIAL_PREFIX_LENGTH;

  BadDayKeaConfig(BadDay day, int host) {
    this.day = day;
    this.host = host;
  }

  /** Makes each port a separate link. Until then, all subnets form one shared network. */
  void separatePorts() {
    arePortsShared = false;
  }

  void changePrefixLength() {
    prefixLength = CHANGED_PREFIX_LENGTH;
  }

  /** Returns the configuration with the subnets of these ports. */
  String build(List<Integer> ports) throws IOException {
    List<String> hooks = new ArrayList<>();
    if (day.has(BadDay.Feature.HAPROXY)) {
      hooks.add(leaseQueryHook());
    }
    if (day.setup().usesHaHook()) {
      hooks.add(haHooks());
    }
    return TEMPLATE.formatted(
        KeaHostNamespaces.ipv6Address(host),
        host,
        LIFETIME.toSeconds(),
        String.join(", ", hooks),
        networks(ports));
  }

  private String networks(List<Integer> ports) {
    boolean hasOverflow = day.has(BadDay.Feature.OVERFLOW_SUBNET);
    List<Integer> shared = new ArrayList<>();
    List<Integer> separate = new ArrayList<>();
    for (int port : ports) {
      (arePortsShared || (hasOverflow && port == 1) ? shared : separate).add(port);
    }
    if (hasOverflow) {
      shared.add(OVERFLOW_SUBNET);
    }
    String network = shared.isEmpty() ? "" : "{ \"name\": \"town\", " + subnets(shared) + " }";
    return subnets(separate) + ", \"shared-networks\": [ " + network + " ]";
  }

  private String subnets(List<Integer> ids) {
    return ids.stream().map(this::subnet).collect(joining(", ", "\"subnet6\": [ ", " ]"));
  }

  /** Returns the URL of a server's HA listener. */
  static String url(int host) {
    return "http://" + KeaHostNamespaces.ipv4Address(host) + ":8005/";
  }

  private String subnet(int id) {
    return """
    { "id": %1$d, "subnet": "2001:db8:%1$d::/64", "rapid-commit": true,
      "pd-pools": [ { "prefix": "3fff:%1$d::", "prefix-len": 32, "delegated-len": %2$d } ] }
    """
        .formatted(id, prefixLength);
  }

  private String leaseQueryHook() throws IOException {
    return """
    { "library": "%s/libdhcp_lease_query.so", "parameters": {
      "requesters": [ "2001:db8:ff:%d::1" ],
      "advanced": { "bulk-query-enabled": true, "extended-info-tables-enabled": true,
        "lease-query-ip": "%s", "lease-query-tcp-port": 5547, "max-requester-connections": 10 } } }
    """
        .formatted(KeaVersion.SID.hooksDirectory(), host, KeaHostNamespaces.ipv6Address(host));
  }

  private String haHooks() throws IOException {
    boolean isPair = day.setup().serverCount() == 2;
    return """
    { "library": "%1$s/libdhcp_lease_cmds.so" },
    { "library": "%1$s/libdhcp_ha.so", "parameters": { "high-availability": [ {
      "this-server-name": "kea%2$d", "mode": "%3$s",
      "heartbeat-delay": 1000, "max-response-delay": 5000, "max-unacked-clients": 0,
      "peers": [ %4$s { "name": "bindery", "url": "http://127.0.0.1:8765/", "role": "backup" } ]
    } ] } }
    """
        .formatted(
            KeaVersion.SID.hooksDirectory(),
            host,
            isPair ? "hot-standby" : "passive-backup",
            peer(1, "primary") + (isPair ? peer(2, "standby") : ""));
  }

  private static String peer(int host, String role) {
    return "{ \"name\": \"kea%d\", \"url\": \"%s\", \"role\": \"%s\" },"
        .formatted(host, url(host), role);
  }
}
