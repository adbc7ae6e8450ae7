package bindery.routes.kernel;

import bindery.model.Ipv6Address;
import java.io.IOException;
import java.util.Optional;

/** Reports what the kernel would do with a packet for a customer. It changes no route. */
public interface Forwarding {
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
   * Looks up an address through the routing rules and tables, for a packet with a global source.
   *
   * @param input the interface on which the packet arrives; empty for a packet from this host
   */
  Lookup lookUp(Ipv6Address destination, Optional<String> input) throws IOException;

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
   * @throws IOException also if the probe cannot be sent although the port has a carrier
   */
  boolean answers(Neighbor neighbor) throws IOException, InterruptedException;
}
