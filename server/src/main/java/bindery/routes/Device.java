package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.List;

/**
 * A network interface of this host.
 *
 * @param index the kernel's interface index
 * @param isUp whether it is administratively up; its routes survive a loss of carrier
 * @param table the routing table of its VRF, else the main table
 * @param addresses its IPv6 addresses, except link-local ones
 */
record Device(
    String name, int index, Kind kind, boolean isUp, long table, List<Address> addresses) {
  /** The kinds of interface that routes treat differently. */
  enum Kind {
    /** The loopback interface or a VRF device: it has addresses, but no clients. */
    LOOPBACK,
    /** A PPP session. The next session may get the same name. */
    PPP,
    /** Any other interface. */
    PORT
  }

  /** An address of an interface, with its prefix length. */
  record Address(Ipv6Address address, int length) {
    Ipv6Prefix network() {
      return new Ipv6Prefix(address.masked(length), length);
    }
  }

  Device {
    addresses = List.copyOf(addresses);
  }

  /** Returns whether routes to clients can use this interface now. */
  boolean canRoute() {
    return isUp && kind != Kind.LOOPBACK;
  }
}
