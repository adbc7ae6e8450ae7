package bindery.deploy.kea;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Builds Kea's configuration for a {@link BadDay}, with one subnet for each port of the router. */
final class BadDayKeaConfig {
  static final Duration LIFETIME = Duration.ofMinutes(30);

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

  private BadDayKeaConfig() {}

  /**
   * Returns the configuration of the server on a host.
   *
   * @param ports the ports that get a subnet
   * @param isShared whether the subnets form one shared network
   */
  static String build(BadDay.Setup setup, int host, List<Integer> ports, boolean isShared)
      throws IOException {
    String subnets =
        ports.stream().map(BadDayKeaConfig::subnet).collect(joining(", ", "\"subnet6\": [ ", " ]"));
    return TEMPLATE.formatted(
        KeaHostNamespaces.ipv6Address(host),
        host,
        LIFETIME.toSeconds(),
        setup.usesHaHook() ? hooks(host, setup.serverCount() == 2) : "",
        isShared ? "\"shared-networks\": [ { \"name\": \"town\", " + subnets + " } ]" : subnets);
  }

  /** Returns the URL of a server's HA listener. */
  static String url(int host) {
    return "http://" + KeaHostNamespaces.ipv4Address(host) + ":8005/";
  }

  private static String subnet(int port) {
    return """
    { "id": %1$d, "subnet": "2001:db8:%1$d::/64", "rapid-commit": true,
      "pd-pools": [ { "prefix": "3fff:%1$d::", "prefix-len": 32, "delegated-len": 56 } ] }
    """
        .formatted(port);
  }

  private static String hooks(int host, boolean isPair) throws IOException {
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
