package bindery.query;

import bindery.log.v1.Link;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.store.StoreView;
import bindery.store.model.Topology;
import bindery.store.scan.BindingCursor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the links on which a client has live bindings, and an address for each, for the
 * LQ_CLIENT_LINK option of a UDP reply (RFC 5007 4.1.2.5). Immutable.
 */
final class ClientLinks {
  static final ClientLinks NONE =
      new ClientLinks(0, List.of(), List.of(), address -> Optional.empty());

  /** The most links that are examined; their addresses fill a datagram. */
  static final int LINKS_MAX = 4_000;

  private final int count;
  private final List<Link> known;
  private final List<Ipv6Address> addresses;
  private final Function<Ipv6Address, Optional<Link>> linkResolver;

  private ClientLinks(
      int count,
      List<Link> known,
      List<Ipv6Address> addresses,
      Function<Ipv6Address, Optional<Link>> linkResolver) {
    this.count = count;
    this.linkResolver = linkResolver;
    this.known = List.copyOf(known);
    this.addresses = List.copyOf(addresses);
  }

  /**
   * Scans the store for the links.
   *
   * @param now decides which leases are live, in seconds since 2000
   * @throws bindery.store.StoreException if the store cannot be read
   */
  static ClientLinks find(StoreView view, AnswerPlan.Scan scan, long now) {
    Topology topology = view.topology();
    List<Link> known = new ArrayList<>();
    Set<Integer> links = new HashSet<>();
    try (BindingCursor rows = view.scan(scan.selector(), scan.isBulk(), now)) {
      while (links.size() < LINKS_MAX && rows.next()) {
        if (rows.row().isLive(now) && links.add(rows.linkId())) {
          topology.byId(rows.linkId()).ifPresent(known::add);
        }
      }
    }
    List<Ipv6Address> addresses =
        known.stream().flatMap(link -> address(link, topology).stream()).toList();
    return new ClientLinks(links.size(), known, addresses, topology::byLinkAddress);
  }

  /**
   * Returns a global address that resolves to the link, if there is one (U-06). Prefers the first
   * address of a prefix, or an alias. If longer prefixes of other links cover all of those, uses
   * the first address outside them.
   */
  private static Optional<Ipv6Address> address(Link link, Topology topology) {
    Stream<Ipv6Address> first =
        Stream.concat(prefixes(link).map(Ipv6Prefix::address), aliases(link));
    Predicate<Ipv6Address> resolvesToLink =
        address ->
            isGlobal(address) && topology.byLinkAddress(address).filter(link::equals).isPresent();
    return first
        .filter(resolvesToLink)
        .findFirst()
        .or(
            () ->
                prefixes(link)
                    .flatMap(prefix -> firstUncoveredAddress(prefix, link, topology).stream())
                    .filter(resolvesToLink)
                    .findFirst());
  }

  private static Optional<Ipv6Address> firstUncoveredAddress(
      Ipv6Prefix prefix, Link link, Topology topology) {
    List<Ipv6Prefix> others =
        topology.links().stream()
            .filter(other -> !other.equals(link))
            .flatMap(
                other ->
                    Stream.concat(
                        prefixes(other), aliases(other).map(alias -> new Ipv6Prefix(alias, 128))))
            .filter(prefix::contains)
            .sorted()
            .toList();
    Ipv6Address outside = prefix.address();
    for (Ipv6Prefix other : others) {
      if (other.contains(outside)) {
        outside = addressAfter(other);
      }
      if (!prefix.contains(outside)) {
        return Optional.empty();
      }
    }
    return Optional.of(outside);
  }

  /** Returns the first address after the prefix; wraps around to {@code ::}. */
  private static Ipv6Address addressAfter(Ipv6Prefix prefix) {
    Ipv6Address first = prefix.address();
    int length = prefix.length();
    if (length > 64) {
      long low = first.low() + (1L << (128 - length));
      // The lower half started at a multiple of the step, so it is zero after a carry.
      return new Ipv6Address(low == 0 ? first.high() + 1 : first.high(), low);
    }
    long step = length == 0 ? 0 : 1L << (64 - length);
    return new Ipv6Address(first.high() + step, 0);
  }

  private static Stream<Ipv6Prefix> prefixes(Link link) {
    return link.getPrefixesList().stream().map(Topology::of);
  }

  private static Stream<Ipv6Address> aliases(Link link) {
    return link.getAliasesList().stream().map(Topology::of);
  }

  private static boolean isGlobal(Ipv6Address address) {
    return !address.isLinkLocal() && !address.isUnspecified() && !address.isMulticast();
  }

  /** Returns true if there is more than one link, including unknown ones. */
  boolean hasMultiple() {
    return count > 1;
  }

  boolean isTruncated() {
    return count == LINKS_MAX;
  }

  /** Returns how many links have no usable address or no longer exist. */
  int omittedCount() {
    return count - addresses.size();
  }

  List<Ipv6Address> addresses() {
    return addresses;
  }

  /** Returns the client's link that the address resolves to, or else its first known link. */
  Optional<Link> nearest(Ipv6Address address) {
    return linkResolver.apply(address).filter(known::contains).or(() -> known.stream().findFirst());
  }
}
