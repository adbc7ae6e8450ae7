package bindery.routes.kernel;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.List;
import java.util.Locale;

/**
 * Describes one network interface of this host.
 *
 * @param index the kernel's interface index
 * @param isUp whether it is administratively up; its routes survive a loss of carrier
 * @param table the routing table of its VRF, else the main table
 * @param addresses its IPv6 addresses, except link-local ones
 * @param parent the interface whose link a macvlan or ipvlan shares; otherwise empty
 * @param peer the link-local address of the other end of a PPP session; {@code ::} if unknown
 */
public record HostInterface(
    String name,
    int index,
    Kind kind,
    boolean isUp,
    long table,
    List<Address> addresses,
    String parent,
    Ipv6Address peer) {
  public enum Kind {
    /** The loopback interface or a VRF device: it has addresses, but no clients. */
    LOOPBACK,
    /** A dummy interface, which lends its addresses to the ports. */
    DUMMY,
    /** A member of a bridge or bond, which does the routing for it. */
    MEMBER,
    /** A PPP session. The next session may get the same name. */
    PPP,
    /** Another interface without neighbor discovery. */
    TUNNEL,
    PORT
  }

  public record Address(Ipv6Address address, int length) {
    Ipv6Prefix network() {
      return new Ipv6Prefix(address.masked(length), length);
    }
  }

  public HostInterface {
    addresses = List.copyOf(addresses);
  }

  /** Returns the word that identifies this interface in a line for {@code ip -batch}. */
  String batchName() {
    return batchName(name, index);
  }

  /**
   * Returns the name if {@code ip -batch} reads it literally. A batch cannot escape {@code #}, and
   * an unmatched quote ends it. For such names, this returns {@code if} and the index, which ip
   * accepts if no interface has that name. The leading zeros prevent a match with a name such as
   * if7.
   */
  static String batchName(String name, int index) {
    return name.chars().allMatch(c -> c > ' ' && c <= '~' && "#\"'\\".indexOf(c) < 0)
        ? name
        : String.format(Locale.ROOT, "if%06d", index);
  }

  /** Returns whether routes to clients can use this interface now. */
  public boolean canRoute() {
    return isUp && (kind == Kind.PORT || kind == Kind.PPP || kind == Kind.TUNNEL);
  }

  /** Returns whether the address is in one of this interface's networks. */
  public boolean isOnLink(Ipv6Address address) {
    return addresses.stream().anyMatch(own -> own.network().contains(address));
  }
}
