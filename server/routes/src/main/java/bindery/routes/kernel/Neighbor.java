package bindery.routes.kernel;

import bindery.model.Ipv6Address;

/**
 * Identifies an address on one interface. A global address can be probed only if the main table
 * routes it to that interface.
 */
public record Neighbor(Ipv6Address address, HostInterface port) {
  /** Returns the syntax of {@code ip -batch}: {@code fe80::1 dev eth1}. */
  @Override
  public String toString() {
    return address + " dev " + port.batchName();
  }
}
