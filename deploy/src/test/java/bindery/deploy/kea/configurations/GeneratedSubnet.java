package bindery.deploy.kea.configurations;

import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.KeaSubnet;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Holds the settings of one generated Kea subnet. Each of its leases contains the subnet's number.
 */
final class GeneratedSubnet {
  static final String MODEMS = "VENDOR_CLASS_docsis3.0";
  static final int DELEGATED_LENGTH = 56;

  /** Unlike the id, the number never changes; 1..4095. */
  final int number;

  /** The number of the subnet whose prefix this one has, usually its own. */
  final int prefixNumber;

  final Set<String> relays = new TreeSet<>();

  /** The reserved prefixes, by DUID. */
  final Map<String, String> reservations = new TreeMap<>();

  long id;
  int poolVersion;
  String sharedNetwork = "";
  String interfaceId = "";
  String clientClass = "";

  GeneratedSubnet(int number, int prefixNumber) {
    this.number = number;
    this.prefixNumber = prefixNumber;
    id = number;
  }

  GeneratedSubnet copy() {
    GeneratedSubnet copy = new GeneratedSubnet(number, prefixNumber);
    copy.relays.addAll(relays);
    copy.reservations.putAll(reservations);
    copy.id = id;
    copy.poolVersion = poolVersion;
    copy.sharedNetwork = sharedNetwork;
    copy.interfaceId = interfaceId;
    copy.clientClass = clientClass;
    return copy;
  }

  /** Returns an address in the prefix that belongs to a number. */
  static String address(int number, int host) {
    return "2001:db8:1%03x::%x".formatted(number, host);
  }

  /** Returns the number of the subnet that grants a leased address or prefix. */
  static int numberOf(String address) {
    return ByteBuffer.wrap(SimulatedRelayHop.parseAddress(address))
        .getShort(address.startsWith("3fff:") ? 2 : 8);
  }

  /** Returns an address of the subnet that no relay has. */
  String queryAddress() {
    return address(prefixNumber, 0x99);
  }

  boolean hasRelay(String linkAddress) {
    return relays.contains(linkAddress) || contains(linkAddress);
  }

  /** Returns true if the address is in the prefix or the current delegation pool. */
  boolean contains(String address) {
    return Stream.of(address(prefixNumber, 0) + "/64", pool() + "/40")
        .anyMatch(range -> Ipv6Prefix.parse(range).contains(Ipv6Address.parse(address)));
  }

  private String pool() {
    return "3fff:%x:%x00::".formatted(number, poolVersion);
  }

  KeaSubnet toKea() {
    // Kea accepts a prefix twice if the host bits differ.
    KeaSubnet subnet =
        new KeaSubnet(id, address(prefixNumber, number == prefixNumber ? 0 : number) + "/64")
            .addresses("2001:db8:1%03x:0:%x::/80".formatted(prefixNumber, number))
            .prefixes(pool() + "/40", DELEGATED_LENGTH);
    if (!relays.isEmpty()) {
      subnet.relays(relays.toArray(String[]::new));
    }
    if (!interfaceId.isEmpty()) {
      subnet.set("interface-id", interfaceId);
    }
    if (!clientClass.isEmpty()) {
      subnet.set("client-classes", List.of(clientClass));
    }
    reservations.forEach(subnet::reserve);
    return subnet;
  }
}
