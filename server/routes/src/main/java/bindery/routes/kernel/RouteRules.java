package bindery.routes.kernel;

import bindery.base.NextHopRule;
import bindery.model.Ipv6Prefix;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Validates the prefixes and next hops that a server reports before they become routes. A server
 * can send anything, and its data ends up in a command.
 *
 * <p>Special-purpose unicast blocks, such as those for documentation, are accepted: a route to one
 * diverts no other traffic. Blocks derived from IPv4 addresses are rejected, because they belong to
 * the holder of the IPv4 address.
 *
 * @param shortest the minimum prefix length, 1..128
 */
public record RouteRules(int shortest) {
  /** Registries give a provider a /32 or shorter, so no customer has a shorter prefix. */
  public static final int SHORTEST_DEFAULT = 32;

  // Teredo (RFC 4380 2.6) and 6to4 (RFC 3056 2).
  private static final List<Ipv6Prefix> IPV4_DERIVED =
      Stream.of("2001::/32", "2002::/16").map(Ipv6Prefix::parse).toList();

  public RouteRules {
    if (shortest < 1 || shortest > 128) {
      throw new IllegalArgumentException("--shortest: " + shortest + " (expected 1..128)");
    }
  }

  /** Returns why a prefix gets no route; empty if it may have one. */
  public Optional<String> rejectionReason(Ipv6Prefix prefix) {
    if (!NextHopRule.isUnicast(prefix)) {
      return Optional.of("not a global or unique-local unicast prefix");
    }
    if (IPV4_DERIVED.stream().anyMatch(block -> block.contains(prefix))) {
      return Optional.of("a Teredo or 6to4 prefix, which is derived from an IPv4 address");
    }
    return prefix.length() < shortest
        ? Optional.of("shorter than /" + shortest + ", see --shortest")
        : Optional.empty();
  }
}
