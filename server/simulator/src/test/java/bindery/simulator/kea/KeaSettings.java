package bindery.simulator.kea;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Holds the settings of a {@link KeaModel}, and writes them as Kea's configuration file.
 *
 * @param lifetime the valid and the preferred lifetime, in seconds
 * @param hasAffinity whether Kea keeps an ended lease for its client for an hour
 * @param poolSize the number of prefixes on each link, a power of two up to 256
 * @param links the number of subnets, which have the ids from 1
 * @param ha the server's HA relationship, if it has one
 */
public record KeaSettings(
    int lifetime, boolean hasAffinity, int poolSize, int links, Optional<Ha> ha) {
  /** The port on which {@code kea-ha} listens. */
  public static final int FEEDER_PORT = 8765;

  static final int AFFINITY_SECONDS = 3_600;

  /**
   * Describes an HA relationship.
   *
   * @param name the name of this server
   * @param servers the names of one server, or of the primary and the standby
   * @param hasFeeder whether {@code kea-ha} on this host is a backup peer
   */
  public record Ha(String name, List<String> servers, boolean hasFeeder) {
    boolean isPair() {
      return servers.size() == 2;
    }
  }

  /** Returns the URL of a server's HA listener. Nothing connects to it. */
  public static URI urlOf(String server) {
    return URI.create("http://192.0.2." + (server.charAt(0) - 'A' + 1) + ":8005/");
  }

  KeaSettings withLinks(int count) {
    return new KeaSettings(lifetime, hasAffinity, poolSize, count, ha);
  }

  /** Returns the configuration, as the manual advises it. */
  public ObjectNode toJson(Path leaseFile) {
    ObjectNode file = JsonNodeFactory.instance.objectNode();
    ObjectNode server =
        file.putObject("Dhcp6")
            .put("store-extended-info", true)
            .put("cache-max-age", 0)
            .put("valid-lifetime", lifetime)
            .put("preferred-lifetime", lifetime);
    server.putObject("lease-database").put("type", "memfile").put("name", leaseFile.toString());
    server.putObject("multi-threading").put("enable-multi-threading", true);
    server
        .putObject("expired-leases-processing")
        .put("hold-reclaimed-time", hasAffinity ? AFFINITY_SECONDS : 0);
    ArrayNode subnets = server.putArray("subnet6");
    for (int link = 1; link <= links; link++) {
      subnets
          .addObject()
          .put("id", link)
          .put("subnet", "2001:db8:" + link + "::/64")
          .putArray("pd-pools")
          .addObject()
          .put("prefix", "3fff:" + link + "::")
          .put("prefix-len", 56 - Integer.numberOfTrailingZeros(poolSize))
          .put("delegated-len", 56);
    }
    ha.ifPresent(relationship -> addHooks(server.putArray("hooks-libraries"), relationship));
    return file;
  }

  private static void addHooks(ArrayNode hooks, Ha ha) {
    hooks.addObject().put("library", "libdhcp_lease_cmds.so");
    ObjectNode relationship =
        hooks
            .addObject()
            .put("library", "libdhcp_ha.so")
            .putObject("parameters")
            .putArray("high-availability")
            .addObject()
            .put("this-server-name", ha.name())
            .put("mode", ha.isPair() ? "hot-standby" : "passive-backup")
            .put("max-unacked-clients", 0);
    relationship
        .putObject("multi-threading")
        .put("enable-multi-threading", true)
        .put("http-dedicated-listener", true)
        .put("http-client-threads", 16);
    ArrayNode peers = relationship.putArray("peers");
    for (String name : ha.servers()) {
      String role = peers.isEmpty() ? "primary" : "standby";
      peers.addObject().put("name", name).put("url", urlOf(name).toString()).put("role", role);
    }
    if (ha.hasFeeder()) {
      String url = "http://127.0.0.1:" + FEEDER_PORT + "/";
      peers.addObject().put("name", "bindery").put("url", url).put("role", "backup");
    }
  }
}
