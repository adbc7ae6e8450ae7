package bindery.deploy.testbed.kea;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Builds the configuration of a {@link KeaServer}. A new one has a control socket and a lease file,
 * stores relay data, and logs warnings. Everything else has Kea's default. The methods change and
 * return this configuration.
 */
public final class KeaConfig {
  /** The address of the local server, which runs in the test's own network namespace. */
  public static final String LOCAL_ADDRESS = "2001:db8:ff::1";

  /** The DUID of the local server, in hexadecimal. */
  public static final String LOCAL_DUID = "000200007ed90a0b0c";

  /** Debian's path of the lease file, as Kea sees it. */
  public static final String LEASE_FILE = "/var/lib/kea/kea-leases6.csv";

  /** The TCP port of Kea's own bulk leasequery. */
  public static final int LEASEQUERY_PORT = 5_547;

  static final ObjectMapper MAPPER =
      JsonMapper.builder().enable(JsonReadFeature.ALLOW_TRAILING_COMMA).build();

  private final KeaVersion version;
  private final int host;
  private final ObjectNode dhcp6 = MAPPER.createObjectNode();

  /** Starts the configuration of the local server. */
  public KeaConfig(KeaVersion version) {
    this(version, 0);
  }

  /** Starts the configuration of the server on a {@link #host}. */
  public KeaConfig(KeaVersion version, int host) {
    this.version = version;
    this.host = host;
    listen(host == 0 ? "lo" : "eth0", address());
    dhcp6
        .putObject("server-id")
        .put("type", "EN")
        .put("enterprise-id", 32_473)
        .put("identifier", host == 0 ? "0A0B0C" : "0A0B0" + host)
        .put("persist", false);
    dhcp6
        .putObject("control-socket")
        .put("socket-type", "unix")
        .put("socket-name", "/run/kea/control");
    set("lease-database", Map.of("type", "memfile"));
    set("store-extended-info", true);
    log("WARN", "kea-dhcp6");
  }

  public KeaVersion version() {
    return version;
  }

  /** Returns the server's number in {@link KeaHostNamespaces}, or 0 for the local server. */
  public int host() {
    return host;
  }

  /** Returns the address at which relays reach the host. */
  public String address() {
    return host == 0 ? LOCAL_ADDRESS : KeaHostNamespaces.ipv6Address(host);
  }

  /** Sets a global parameter to a string, number, boolean, list or map. */
  public KeaConfig set(String name, Object value) {
    dhcp6.set(name, MAPPER.valueToTree(value));
    return this;
  }

  public KeaConfig remove(String name) {
    dhcp6.remove(name);
    return this;
  }

  /**
   * Sets global parameters from JSON without the outer braces, as the manual shows them. As it
   * says, their hooks come first, and replace the entry of {@code lease_cmds}.
   */
  public KeaConfig setAll(String members) throws IOException {
    ObjectNode added = (ObjectNode) MAPPER.readTree("{" + members + "}");
    if (added.get("hooks-libraries") instanceof ArrayNode hooks) {
      for (JsonNode hook : dhcp6.path("hooks-libraries")) {
        if (!hook.get("library").asText().contains("lease_cmds")) {
          hooks.add(hook);
        }
      }
    }
    dhcp6.setAll(added);
    return this;
  }

  public KeaConfig listen(String device, String address) {
    return set("interfaces-config", Map.of("interfaces", List.of(device + "/" + address)));
  }

  public KeaConfig withoutLeaseCache() {
    return set("cache-max-age", 0);
  }

  public KeaConfig multiThreaded() {
    return set("multi-threading", Map.of("enable-multi-threading", true, "thread-pool-size", 4));
  }

  /** Sets the lease file, and the interval of its cleanup; 0 disables the cleanup. */
  public KeaConfig leaseFile(String name, int cleanupSeconds) {
    return set(
        "lease-database", Map.of("type", "memfile", "name", name, "lfc-interval", cleanupSeconds));
  }

  /** Sets the interval at which Kea reclaims expired leases; 0 disables that. */
  public KeaConfig reclaimEvery(int seconds) {
    return set("expired-leases-processing", Map.of("reclaim-timer-wait-time", seconds));
  }

  /** Sets the severity of loggers, such as {@code kea-dhcp6.dhcpsrv}. */
  public KeaConfig log(String severity, String... loggers) {
    for (String name : loggers) {
      named("loggers", name)
          .put("severity", severity)
          .putArray("output_options")
          .addObject()
          .put("output", "stdout");
    }
    return this;
  }

  /** Loads a hook without parameters, such as {@code lease_cmds}. */
  public KeaConfig hook(String name) throws IOException {
    addHook(name);
    return this;
  }

  /** Loads the HA hook, which also needs {@code lease_cmds}. */
  public KeaConfig haHook(HaRelationship... relationships) throws IOException {
    ArrayNode list = addHook("ha").putObject("parameters").putArray("high-availability");
    Stream.of(relationships).map(HaRelationship::json).forEach(list::add);
    return this;
  }

  /** Loads the HA hook with the feeder as the only peer. Needs Kea 2.6 or later. */
  public KeaConfig haHookToFeeder() throws IOException {
    return haHook(HaRelationship.feederOnly("kea1", host));
  }

  /** Makes Kea answer bulk leasequeries from the test's network namespace. Needs Kea 3. */
  public KeaConfig leasequeryHook() throws IOException {
    ObjectNode parameters = addHook("lease_query").putObject("parameters");
    parameters.putArray("requesters").add(host == 0 ? "::1" : "2001:db8:ff:" + host + "::1");
    parameters
        .putObject("advanced")
        .put("bulk-query-enabled", true)
        .put("extended-info-tables-enabled", true)
        .put("lease-query-ip", leasequeryHost())
        .put("lease-query-tcp-port", LEASEQUERY_PORT)
        .put("max-requester-connections", 10);
    return this;
  }

  boolean hasLeasequeryHook() {
    return dhcp6.findValuesAsText("library").stream()
        .anyMatch(library -> library.endsWith("/libdhcp_lease_query.so"));
  }

  /** Returns the address on which the {@link #leasequeryHook} listens. */
  public String leasequeryHost() {
    return host == 0 ? "::1" : address();
  }

  /** Adds subnets that are in no shared network. */
  public KeaConfig subnets(KeaSubnet... subnets) {
    return addSubnets(dhcp6, subnets);
  }

  /** Adds subnets to a shared network, and creates it if necessary. */
  public KeaConfig sharedNetwork(String name, KeaSubnet... subnets) {
    return sharedNetwork(name, Map.of(), subnets);
  }

  /** Adds subnets to a shared network, and sets parameters that they inherit. */
  public KeaConfig sharedNetwork(String name, Map<String, ?> parameters, KeaSubnet... subnets) {
    ObjectNode network = named("shared-networks", name);
    network.setAll(MAPPER.<ObjectNode>valueToTree(parameters));
    return addSubnets(network, subnets);
  }

  /** Edits the JSON of each subnet, including those in shared networks. */
  public KeaConfig editSubnets(Consumer<ObjectNode> edit) {
    dhcp6.findParents("subnet").forEach(subnet -> edit.accept((ObjectNode) subnet));
    return this;
  }

  private KeaConfig addSubnets(ObjectNode parent, KeaSubnet... subnets) {
    for (KeaSubnet subnet : subnets) {
      parent.withArray("subnet6").add(subnet.json());
    }
    return this;
  }

  private ObjectNode addHook(String name) throws IOException {
    return dhcp6
        .withArray("hooks-libraries")
        .addObject()
        .put("library", version.hooksDirectory() + "/libdhcp_" + name + ".so");
  }

  // Finds or adds the entry of a list that has this name.
  private ObjectNode named(String list, String name) {
    for (JsonNode entry : dhcp6.path(list)) {
      if (entry.get("name").asText().equals(name)) {
        return (ObjectNode) entry;
      }
    }
    return dhcp6.withArray(list).addObject().put("name", name);
  }

  /** Returns the content of the configuration file. */
  @Override
  public String toString() {
    return "{ \"Dhcp6\": " + dhcp6.toPrettyString() + " }\n";
  }
}
