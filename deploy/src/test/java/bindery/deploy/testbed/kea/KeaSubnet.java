package bindery.deploy.testbed.kea;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;

/** Builds one subnet of a {@link KeaConfig}. Each method changes and returns this subnet. */
public final class KeaSubnet {
  private final ObjectNode json = KeaConfig.MAPPER.createObjectNode();

  public KeaSubnet(long id, String prefix) {
    json.put("id", id).put("subnet", prefix);
  }

  /**
   * Returns the subnet {@code 2001:db8:ID::/64} with rapid commit and no pools. It contains the
   * address of the router's port with this number.
   */
  public static KeaSubnet numbered(int id) {
    return new KeaSubnet(id, "2001:db8:" + id + "::/64").rapidCommit();
  }

  /** Sets a parameter to a string, number, boolean, list or map. */
  public KeaSubnet set(String name, Object value) {
    json.set(name, KeaConfig.MAPPER.valueToTree(value));
    return this;
  }

  public KeaSubnet rapidCommit() {
    return set("rapid-commit", true);
  }

  public KeaSubnet lifetimes(long preferredSeconds, long validSeconds) {
    return set("preferred-lifetime", preferredSeconds).set("valid-lifetime", validSeconds);
  }

  /** Sets the link-addresses that select this subnet. */
  public KeaSubnet relays(String... addresses) {
    return set("relay", Map.of("ip-addresses", List.of(addresses)));
  }

  /** Adds a pool of addresses, given as a prefix or as {@code FIRST-LAST}. */
  public KeaSubnet addresses(String pool) {
    json.withArray("pools").addObject().put("pool", pool);
    return this;
  }

  /** Adds a pool, such as {@code 3fff:1::/40}, from which Kea delegates prefixes. */
  public KeaSubnet prefixes(String pool, int delegatedLength) {
    String[] parts = pool.split("/", 2);
    json.withArray("pd-pools")
        .addObject()
        .put("prefix", parts[0])
        .put("prefix-len", Integer.parseInt(parts[1]))
        .put("delegated-len", delegatedLength);
    return this;
  }

  public KeaSubnet reserve(String duid, String prefix) {
    json.withArray("reservations").addObject().put("duid", duid).putArray("prefixes").add(prefix);
    return this;
  }

  ObjectNode json() {
    return json;
  }
}
