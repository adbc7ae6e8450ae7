package bindery.deploy.kea.pair;

import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.KeaVersion;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Splits a subnet's pools between two load-balancing Kea servers, as Kea requires. Otherwise the
 * servers would sometimes grant the same address to two clients.
 */
final class KeaPoolSplitter {
  private static final int ADDRESS_BITS = 128;

  private final KeaVersion version;

  KeaPoolSplitter(KeaVersion version) {
    this.version = version;
  }

  void split(JsonNode subnet) {
    for (String kind : List.of("pools", "pd-pools")) {
      ArrayNode pools = (ArrayNode) subnet.get(kind);
      for (JsonNode pool :
          List.copyOf(pools.findParents(kind.equals("pools") ? "pool" : "prefix"))) {
        ObjectNode first = (ObjectNode) pool;
        if (kind.equals("pd-pools")) {
          int length = first.get("prefix-len").asInt();
          ObjectNode second = first.deepCopy();
          second.put("prefix", upperHalf(first.get("prefix").asText(), length));
          first.put("prefix-len", length + 1);
          second.put("prefix-len", length + 1);
          pools.add(assignToServer(second, 2));
        } else if (first.get("pool").asText().contains("/")) {
          String[] parts = first.get("pool").asText().split("/", 2);
          int length = Integer.parseInt(parts[1]);
          ObjectNode second = first.deepCopy();
          first.put("pool", parts[0] + "/" + (length + 1));
          second.put("pool", upperHalf(parts[0], length) + "/" + (length + 1));
          pools.add(assignToServer(second, 2));
        }
        assignToServer(first, 1);
      }
    }
  }

  // Kea 3 takes a list of classes, and older versions take one name.
  private ObjectNode assignToServer(ObjectNode pool, int host) {
    String owner = "HA_kea" + host;
    if (version == KeaVersion.SID) {
      pool.putArray("client-classes").add(owner);
    } else {
      pool.put("client-class", owner);
    }
    return pool;
  }

  // Returns the first address of the upper half of a prefix.
  private static String upperHalf(String prefix, int length) {
    byte[] octets =
        new BigInteger(1, SimulatedRelayHop.parseAddress(prefix))
            .setBit(ADDRESS_BITS - 1 - length)
            .toByteArray();
    byte[] address = new byte[ADDRESS_BITS / 8];
    int count = Math.min(octets.length, address.length);
    System.arraycopy(octets, octets.length - count, address, address.length - count, count);
    try {
      return InetAddress.getByAddress(address).getHostAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(prefix, e);
    }
  }
}
