package bindery.deploy.testbed.kea;

import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Holds the settings of one generated Kea subnet. Each of its leases contains the subnet's number.
 */
public final class GeneratedSubnet {
  public static final String MODEMS = "VENDOR_CLASS_docsis3.0";
  public static final int DELEGATED_LENGTH = 56;

  /** Unlike the id, the number never changes; 1..4095. */
  public final int number;

  /** The number of the subnet whose prefix this one has, usually its own. */
  public final int prefixNumber;

  public final Set<String> relays = new TreeSet<>();
  public final List<String> reservedDuids = new ArrayList<>();
  public long id;
  public int poolVersion;
  public String sharedNetwork = "";
  public String interfaceId = "";
  public String clientClass = "";

  public GeneratedSubnet(int number, int prefixNumber) {
    this.number = number;
    this.prefixNumber = prefixNumber;
    id = number;
  }

  public GeneratedSubnet copy() {
    GeneratedSubnet copy = new GeneratedSubnet(number, prefixNumber);
    copy.relays.addAll(relays);
    copy.reservedDuids.addAll(reservedDuids);
    copy.id = id;
    copy.poolVersion = poolVersion;
    copy.sharedNetwork = sharedNetwork;
    copy.interfaceId = interfaceId;
    copy.clientClass = clientClass;
    return copy;
  }

  /** Returns an address in the prefix that belongs to a number. */
  public static String address(int number, int host) {
    return "2001:db8:1%03x::%x".formatted(number, host);
  }

  /** Returns the number of the subnet that grants a leased address or prefix. */
  public static int numberOf(String address) {
    return ByteBuffer.wrap(SimulatedRelayHop.parseAddress(address))
        .getShort(address.startsWith("3fff:") ? 2 : 8);
  }

  /** Returns an address of the subnet that no relay has. */
  public String queryAddress() {
    return address(prefixNumber, 0x99);
  }

  public boolean hasRelay(String linkAddress) {
    return relays.contains(linkAddress) || contains(linkAddress);
  }

  /** Returns true if the address is in the prefix or the current delegation pool. */
  public boolean contains(String address) {
    return Stream.of(address(prefixNumber, 0) + "/64", pool() + "/40")
        .anyMatch(range -> Ipv6Prefix.parse(range).contains(Ipv6Address.parse(address)));
  }

  private String pool() {
    return "3fff:%x:%x00::".formatted(number, poolVersion);
  }

  public ObjectNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("id", id);
    // Kea accepts a prefix twice if the host bits differ.
    json.put("subnet", address(prefixNumber, number == prefixNumber ? 0 : number) + "/64");
    json.putArray("pools")
        .addObject()
        .put("pool", "2001:db8:1%03x:0:%x::/80".formatted(prefixNumber, number));
    json.putArray("pd-pools")
        .addObject()
        .put("prefix", pool())
        .put("prefix-len", 40)
        .put("delegated-len", DELEGATED_LENGTH);
    if (!relays.isEmpty()) {
      relays.forEach(json.putObject("relay").putArray("ip-addresses")::add);
    }
    if (!interfaceId.isEmpty()) {
      json.put("interface-id", interfaceId);
    }
    if (!clientClass.isEmpty()) {
      json.putArray("client-classes").add(clientClass);
    }
    ArrayNode reservations = json.putArray("reservations");
    for (String duid : reservedDuids) {
      String prefix = "3fff:%x:ff%02x::/48".formatted(number, reservations.size());
      reservations.addObject().put("duid", duid).putArray("prefixes").add(prefix);
    }
    return json;
  }
}
