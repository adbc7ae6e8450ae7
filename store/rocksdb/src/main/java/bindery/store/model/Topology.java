package bindery.store.model;

import bindery.base.PrefixCover;
import bindery.base.PrefixTable;
import bindery.log.v1.Link;
import bindery.log.v1.Prefix;
import bindery.log.v1.SourceInterfaceId;
import bindery.log.v1.SourceSubnet;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the configured links at one revision and looks them up by name, id, subnet id, address or
 * lease. Immutable and thread-safe.
 *
 * <p>The prefixes of two links may overlap: a query uses every link that could contain its address,
 * a lease goes to the longest match, and a pool that is on several links selects none.
 */
public final class Topology {
  private final List<Link> links;

  // Built lazily, because each of thousands of consecutive link changes creates a topology.
  private volatile @Nullable NameIndex names;
  private volatile @Nullable RangeIndex ranges;
  private final Map<Integer, PrefixCover> coverByLink = new ConcurrentHashMap<>();

  private Topology(List<Link> links) {
    this.links = links;
  }

  /** A pool, an on-link prefix, or an alias as a /128, with its link. */
  public record LinkRange(Link link, Ipv6Prefix prefix, boolean isPool) {}

  private static final class NameIndex {
    private final Map<String, Link> byName = new HashMap<>();
    private final Map<Integer, Link> byId = new HashMap<>();
    private final Map<SourceSubnet, Link> bySubnet = new HashMap<>();
    private final Map<SourceInterfaceId, List<Link>> byInterfaceId = new HashMap<>();

    private NameIndex(List<Link> links) {
      for (Link link : links) {
        byName.put(link.getName(), link);
        byId.put(link.getId(), link);
        link.getSubnetsList().forEach(subnet -> bySubnet.put(subnet, link));
        for (SourceInterfaceId id : link.getInterfaceIdsList()) {
          byInterfaceId.computeIfAbsent(id, unused -> new ArrayList<>(1)).add(link);
        }
      }
    }
  }

  private static final class RangeIndex {
    private final PrefixTable<Link> prefixes = new PrefixTable<>();
    private final PrefixTable<Link> pools = new PrefixTable<>();
    private final List<LinkRange> all = new ArrayList<>();

    private RangeIndex(List<Link> links) {
      for (Link link : links) {
        forEachRange(link, this::add);
      }
    }

    private void add(LinkRange range) {
      (range.isPool() ? pools : prefixes).add(range.prefix(), range.link());
      all.add(range);
    }
  }

  private NameIndex names() {
    NameIndex index = names;
    if (index == null) {
      index = new NameIndex(links);
      names = index;
    }
    return index;
  }

  private RangeIndex ranges() {
    RangeIndex index = ranges;
    if (index == null) {
      index = new RangeIndex(links);
      ranges = index;
    }
    return index;
  }

  public static Topology of(List<Link> links) {
    return new Topology(links.stream().sorted(Comparator.comparing(Link::getName)).toList());
  }

  /** Converts a stored prefix, or throws {@link IllegalArgumentException} if it is invalid. */
  public static Ipv6Prefix of(Prefix prefix) {
    return new Ipv6Prefix(of(prefix.getAddress()), prefix.getLength());
  }

  /** Converts a stored address of 16 bytes, or throws {@link IllegalArgumentException}. */
  public static Ipv6Address of(ByteString address) {
    return Ipv6Address.of(address.toByteArray());
  }

  /** Returns the prefixes, pools and aliases of a link, each alias as a /128. */
  public static List<Ipv6Prefix> rangesOf(Link link) {
    List<Ipv6Prefix> all = new ArrayList<>();
    forEachRange(link, range -> all.add(range.prefix()));
    return all;
  }

  /** Parses the prefixes, pools and aliases of a link, in that order. */
  public static void forEachRange(Link link, Consumer<LinkRange> consumer) {
    for (int i = 0; i < link.getPrefixesCount(); i++) {
      consumer.accept(new LinkRange(link, of(link.getPrefixes(i)), false));
    }
    for (int i = 0; i < link.getPoolsCount(); i++) {
      consumer.accept(new LinkRange(link, of(link.getPools(i)), true));
    }
    for (int i = 0; i < link.getAliasesCount(); i++) {
      consumer.accept(new LinkRange(link, host(of(link.getAliases(i))), false));
    }
  }

  /** Returns the ranges of all links. They are parsed only once. */
  public List<LinkRange> allRanges() {
    return Collections.unmodifiableList(ranges().all);
  }

  /** Returns true if the link exists and one of its {@link #rangesOf ranges} contains this one. */
  public boolean declares(int link, Ipv6Prefix range) {
    Ipv6Prefix overlapping =
        coverByLink
            .computeIfAbsent(
                link, id -> new PrefixCover(byId(id).map(Topology::rangesOf).orElse(List.of())))
            .overlapping(range);
    return overlapping != null && overlapping.contains(range);
  }

  /** Returns the address as a /128. */
  public static Ipv6Prefix host(Ipv6Address address) {
    return new Ipv6Prefix(address, 128);
  }

  /** Returns all links, sorted by name. */
  public List<Link> links() {
    return links;
  }

  public Optional<Link> byName(String name) {
    return Optional.ofNullable(names().byName.get(name));
  }

  public Optional<Link> byId(int id) {
    return Optional.ofNullable(names().byId.get(id));
  }

  /**
   * Returns, in ascending order, the ids of any links that have an on-link prefix containing the
   * link-address, or have it as an alias (RFC 5460 5.3.2; S-60, S-66).
   */
  public List<Integer> containing(Ipv6Address linkAddress) {
    Set<Integer> ids = new TreeSet<>();
    ranges().prefixes.forEachContaining(host(linkAddress), (length, link) -> ids.add(link.getId()));
    return List.copyOf(ids);
  }

  /** Returns true if the address is in an on-link prefix or pool of any link (V-13). */
  public boolean covers(Ipv6Address address) {
    return ranges().prefixes.longestMatch(address).length() >= 0
        || ranges().pools.longestMatch(address).length() >= 0;
  }

  /**
   * Returns the link with the longest on-link prefix or alias that matches; empty if none does or
   * several tie.
   */
  public Optional<Link> byLinkAddress(Ipv6Address linkAddress) {
    return unique(ranges().prefixes.longestMatch(linkAddress).values());
  }

  /**
   * Returns the links among which a server chooses for a relay: those that have its link-address as
   * an alias, and those with the longest on-link prefix that contains it.
   */
  public List<Link> ofRelay(Ipv6Address linkAddress) {
    List<Link> found = new ArrayList<>(ranges().prefixes.longestMatch(linkAddress).values());
    // Aliases are in the table with a length of 128.
    found.addAll(
        ranges().prefixes.longestMatch(new Ipv6Prefix(linkAddress.masked(127), 127)).values());
    return found;
  }

  /** Returns true if several links have exactly this pool, or else this prefix or alias. */
  public boolean isOnSeveralLinks(Ipv6Prefix range, boolean isPool) {
    PrefixTable.Match<Link> match =
        (isPool ? ranges().pools : ranges().prefixes).longestMatch(range);
    return match.length() == range.length() && unique(match.values()).isEmpty();
  }

  public boolean hasInterfaceIds() {
    return !names().byInterfaceId.isEmpty();
  }

  /** Returns the links that a source chooses by this interface-id; several if classes decide. */
  public List<Link> byInterfaceId(String source, Bytes interfaceId) {
    SourceInterfaceId key =
        SourceInterfaceId.newBuilder()
            .setSource(source)
            .setInterfaceId(ByteString.copyFrom(interfaceId.toArray()))
            .build();
    return names().byInterfaceId.getOrDefault(key, List.of());
  }

  public Optional<Link> bySubnet(String source, long subnetId) {
    return Optional.ofNullable(
        names()
            .bySubnet
            .get(SourceSubnet.newBuilder().setSource(source).setSubnetId(subnetId).build()));
  }

  /**
   * Returns the link with the longest prefix or pool that contains the lease; empty if none does or
   * several tie. A prefix wins over a pool of the same length.
   */
  public Optional<Link> byLease(LeaseKey lease) {
    PrefixTable.Match<Link> onLink = ranges().prefixes.longestMatch(lease.prefix());
    PrefixTable.Match<Link> pool = ranges().pools.longestMatch(lease.prefix());
    return unique(pool.length() > onLink.length() ? pool.values() : onLink.values());
  }

  // Avoids streams: this runs for every lease, also before the JIT compiler has warmed up.
  private static Optional<Link> unique(List<Link> candidates) {
    if (candidates.size() == 1) {
      return Optional.of(candidates.get(0));
    }
    Link found = null;
    for (Link candidate : candidates) {
      if (found != null && found.getId() != candidate.getId()) {
        return Optional.empty();
      }
      found = candidate;
    }
    return Optional.ofNullable(found);
  }
}
