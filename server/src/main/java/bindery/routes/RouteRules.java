package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a route may lead to, and by whom: a server can tell anything, and what it tells becomes a
 * command.
 *
 * <p>Special-purpose blocks within these are taken too, such as those for documentation: a route to
 * one takes nobody else's packets. Those made of IPv4 addresses are not: they belong to whoever has
 * the IPv4 address.
 *
 * @param shortest the least length of a prefix, 1..128
 */
public record RouteRules(int shortest) {
  /** Registries give a provider a /32, or a shorter one; so no customer of it has a shorter one. */
  public static final int SHORTEST_DEFAULT = 32;

  private static final Ipv6Prefix LINK_LOCAL = Ipv6Prefix.parse("fe80::/10");
  // Global unicast as IANA assigns it, and unique-local (RFC 4193 3.1).
  private static final List<Ipv6Prefix> UNICAST =
      Stream.of("2000::/3", "fc00::/7").map(Ipv6Prefix::parse).toList();
  // Teredo (RFC 4380 2.6) and 6to4 (RFC 3056 2).
  private static final List<Ipv6Prefix> OF_IPV4 =
      Stream.of("2001::/32", "2002::/16").map(Ipv6Prefix::parse).toList();

  /**
   * Checks the length.
   *
   * @throws IllegalArgumentException if it is out of range
   */
  public RouteRules {
    if (shortest < 1 || shortest > 128) {
      throw new IllegalArgumentException("--shortest: " + shortest + " (expected 1..128)");
    }
  }

  /** Why a prefix gets no route; empty if it may have one. */
  Optional<String> obstacle(Ipv6Prefix prefix) {
    if (UNICAST.stream().noneMatch(block -> block.contains(prefix))) {
      return Optional.of("neither global nor unique-local unicast");
    }
    if (OF_IPV4.stream().anyMatch(block -> block.contains(prefix))) {
      return Optional.of("made of IPv4 addresses, by Teredo or 6to4");
    }
    return prefix.length() < shortest
        ? Optional.of("shorter than /" + shortest + ", see --shortest")
        : Optional.empty();
  }

  static boolean isLinkLocal(Ipv6Address address) {
    return LINK_LOCAL.contains(address);
  }

  /** Whether packets can be handed to that address. */
  static boolean isNextHop(Ipv6Address address) {
    return LINK_LOCAL.contains(address)
        || UNICAST.stream().anyMatch(block -> block.contains(address));
  }
}
