package bindery.routes.kernel;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;

/** Describes an IPv6 route: next hop, outgoing interface and routing table (1..4294967295). */
public record Route(Ipv6Prefix prefix, Ipv6Address nextHop, String device, long table) {
  public static final long MAIN_TABLE = 254;

  /** Returns whether both routes have the same next hop and interface. */
  public boolean hasSameTarget(Route other) {
    return nextHop.equals(other.nextHop) && device.equals(other.device);
  }

  /** Returns the table in the syntax of iproute2, after a space; nothing for the main table. */
  public String tableArgument() {
    return table == MAIN_TABLE ? "" : " table " + table;
  }

  /** Returns the syntax of iproute2: {@code 3fff:0:100::/56 via fe80::1 dev eth1 table 10}. */
  @Override
  public String toString() {
    return prefix + " via " + nextHop + " dev " + device + tableArgument();
  }
}
