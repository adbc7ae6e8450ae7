package bindery.routes.kernel;

import bindery.model.Ipv6Address;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reports what the kernel would do with a packet for a customer. It changes no route. */
public interface Forwarding {
  /**
   * Stands for a host on the Internet in a lookup, which sends no packet. It is global, so rules
   * such as "from 2000::/3" apply, and it is unassigned, so rules for a particular network do not.
   */
  Ipv6Address REMOTE_ADDRESS = Ipv6Address.parse("2000::1");

  /** The result of a route lookup. */
  sealed interface Lookup {}

  record Match(Route route) implements Lookup {}

  /** No usable route matches, or a route or rule discards the packet. */
  record Dropped(String reason) implements Lookup {}

  /**
   * Returns whether the kernel forwards IPv6 packets.
   *
   * @param input the interface on which they arrive; empty if it is unknown
   */
  boolean isEnabled(Optional<String> input) throws IOException;

  /**
   * Looks up a packet through the routing rules and tables.
   *
   * @param input the interface on which the packet arrives; empty for a packet from this host
   */
  Lookup lookUp(Ipv6Address destination, Ipv6Address source, Optional<String> input)
      throws IOException;

  /** Returns the interfaces of all routes with this next hop. */
  Set<String> devicesVia(Ipv6Address nextHop) throws IOException;

  boolean hasCarrier(String device) throws IOException;

  /** Returns the MTU of an interface, in bytes. */
  int mtu(String device) throws IOException;

  /**
   * Returns whether the kernel has a fixed link-layer address for a neighbor, and never asks it.
   */
  boolean isStatic(Neighbor neighbor) throws IOException;

  /**
   * Returns whether a neighbor answers neighbor discovery. Blocks for about a second.
   *
   * @throws IOException also if the probe cannot be sent although the port has a carrier, or needs
   *     privileges
   */
  boolean answers(Neighbor neighbor) throws IOException, InterruptedException;

  /**
   * Returns the candidates that answer neighbor discovery. It probes only the first 8 to 256,
   * depending on the free space in the kernel's neighbor table. Blocks for about a second.
   */
  List<Neighbor> findAnswering(List<Neighbor> candidates) throws IOException, InterruptedException;
}
