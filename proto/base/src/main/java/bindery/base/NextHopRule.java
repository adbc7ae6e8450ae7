package bindery.base;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Holds the rules for a route's next hop that do not depend on a relay's interfaces, so that
 * lookups show the next hop that {@code bindery routes} installs.
 *
 * <p>With relay data, the next hop is a relay's peer-address (RFC 8415 9). Without it, the next hop
 * is the address that the client was granted with the prefix. Times are seconds on the caller's
 * clock, and {@link Long#MAX_VALUE} means never.
 */
public final class NextHopRule {
  /** Explains why a client without relay data has no next hop. */
  public static final String NO_ADDRESS =
      "the server has neither relay data nor a leased address for the client";

  /** Explains an uncertain {@link Choice}. */
  public static final String UNCERTAIN =
      "the client has several addresses, and their lifetimes do not show which was granted with the prefix; using the one that expires last";

  /** Global unicast as IANA assigns it, and unique-local (RFC 4193 3.1). */
  private static final List<Ipv6Prefix> UNICAST =
      Stream.of("2000::/3", "fc00::/7").map(Ipv6Prefix::parse).toList();

  private static final int ADDRESSES_MAX = 8;

  // A server may read its clock once for each lease of an exchange.
  private static final long SAME_GRANT_SECONDS = 1;

  private NextHopRule() {}

  /** An address of the client, and when its lease expires. */
  public record LeasedAddress(Ipv6Address address, long expiry) {}

  /** The chosen address. It is uncertain if the client may have given it up. */
  public record Choice(LeasedAddress leased, boolean isUncertain) {}

  /** Returns true for a global or unique-local unicast prefix. */
  public static boolean isUnicast(Ipv6Prefix prefix) {
    return UNICAST.stream().anyMatch(block -> block.contains(prefix));
  }

  /** Returns true if the address can be a next hop. */
  public static boolean isValid(Ipv6Address address) {
    return address.isLinkLocal() || UNICAST.stream().anyMatch(block -> block.contains(address));
  }

  /** Explains why a peer-address that is not {@link #isValid valid} gives no route. */
  public static String describeInvalidPeer(Ipv6Address peer) {
    return "the client's peer-address " + peer + " is not a valid next hop";
  }

  /** Returns the few addresses of a client that are considered, the one that expires last first. */
  public static List<LeasedAddress> rank(Stream<LeasedAddress> addresses) {
    return addresses
        .sorted(
            Comparator.comparingLong(LeasedAddress::expiry)
                .reversed()
                .thenComparing(LeasedAddress::address))
        .limit(ADDRESSES_MAX)
        .toList();
  }

  /** Returns those of the {@link #rank ranked} addresses that can be a next hop now. */
  public static List<LeasedAddress> usable(List<LeasedAddress> ranked, long now) {
    return ranked.stream()
        .filter(leased -> leased.expiry() > now && isValid(leased.address()))
        .toList();
  }

  /**
   * Chooses the address that was granted with a prefix. An answer names neither the server nor the
   * grant time of a lease, but the leases of one exchange normally expire together.
   *
   * @param candidates at least one of the {@link #usable} addresses, in their order
   */
  public static Choice choose(List<LeasedAddress> candidates, long prefixExpiry) {
    List<LeasedAddress> matching =
        candidates.stream()
            .filter(leased -> secondsApart(leased, prefixExpiry) <= SAME_GRANT_SECONDS)
            .toList();
    Optional<LeasedAddress> granted =
        prefixExpiry == Long.MAX_VALUE && matching.size() > 1
            ? Optional.empty()
            : matching.stream()
                .min(Comparator.comparingLong(leased -> secondsApart(leased, prefixExpiry)));
    return new Choice(
        granted.orElse(candidates.get(0)), granted.isEmpty() && candidates.size() > 1);
  }

  private static long secondsApart(LeasedAddress leased, long expiry) {
    return Math.abs(leased.expiry() - expiry);
  }
}
