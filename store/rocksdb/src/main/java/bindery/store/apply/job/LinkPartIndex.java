package bindery.store.apply.job;

import bindery.base.PrefixCover;
import bindery.log.v1.Link;
import bindery.log.v1.SourceSubnet;
import bindery.model.Ipv6Prefix;
import bindery.store.model.Topology;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Indexes links by their {@link LinkPart parts}, to find the other links that the leases of a given
 * link may match. {@link #report} visits each pair of link and part only once across all searches,
 * so their total cost is about linear.
 */
final class LinkPartIndex {
  private final NavigableMap<Ipv6Prefix, LinkSet> byRange = new TreeMap<>();
  private final Set<Integer> lengths = new TreeSet<>();
  private final Map<LinkPart, LinkSet> byId = new HashMap<>();
  private final LinkSet withInterfaceId = new LinkSet();
  private final LinkSet all = new LinkSet();
  // The entries of byRange that may have unreported links.
  private final NavigableMap<Ipv6Prefix, LinkSet> unreportedRanges = new TreeMap<>();

  /**
   * Describes what the leases of one link may match.
   *
   * @param anyInterfaceId true if an interface-id may place a lease without any other part
   * @param anything true if {@code parts} is incomplete
   */
  record Search(int link, Collection<LinkPart> parts, boolean anyInterfaceId, boolean anything) {}

  private static final class LinkSet {
    private final Set<Integer> links = new HashSet<>();
    private final Set<Integer> unreported = new TreeSet<>();

    void add(int link) {
      links.add(link);
      unreported.add(link);
    }

    boolean hasOtherThan(int link) {
      return links.size() > (links.contains(link) ? 1 : 0);
    }

    void report(int except, Set<Integer> result) {
      unreported.stream().filter(link -> link != except).forEach(result::add);
      unreported.removeIf(link -> link != except);
    }
  }

  /**
   * Indexes only the parts that these searches can match, which are usually few. Any other part
   * costs one lookup.
   *
   * @param includesRange selects the ranges to index
   */
  static LinkPartIndex near(
      Topology topology, List<Search> searches, Predicate<LinkPart.Range> includesRange) {
    List<Ipv6Prefix> ranges = new ArrayList<>();
    Set<SourceSubnet> subnets = new HashSet<>();
    LinkPartIndex index = new LinkPartIndex();
    for (Search search : searches) {
      for (LinkPart part : search.parts()) {
        if (part instanceof LinkPart.Range range) {
          ranges.add(range.prefix());
        } else if (part instanceof LinkPart.Subnet subnet) {
          subnets.add(subnet.id());
        } else if (part instanceof LinkPart.Name name) {
          topology.byName(name.name()).ifPresent(link -> index.add(link.getId(), name));
        }
      }
    }
    if (!ranges.isEmpty()) {
      index.addOverlapping(topology, new PrefixCover(ranges), includesRange);
    }
    boolean anything = searches.stream().anyMatch(Search::anything);
    boolean anyInterfaceId = searches.stream().anyMatch(Search::anyInterfaceId);
    if (!anything && !anyInterfaceId && subnets.isEmpty()) {
      return index;
    }
    for (Link link : topology.links()) {
      int id = link.getId();
      if (anything) {
        index.all.add(id);
      }
      if (anyInterfaceId && link.getInterfaceIdsCount() > 0) {
        index.withInterfaceId.add(id);
      }
      for (int i = 0; !subnets.isEmpty() && i < link.getSubnetsCount(); i++) {
        if (subnets.contains(link.getSubnets(i))) {
          index.add(id, new LinkPart.Subnet(link.getSubnets(i)));
        }
      }
    }
    return index;
  }

  private void addOverlapping(
      Topology topology, PrefixCover cover, Predicate<LinkPart.Range> includesRange) {
    for (Topology.LinkRange candidate : topology.allRanges()) {
      if (cover.overlapping(candidate.prefix()) != null) {
        LinkPart.Range range = new LinkPart.Range(candidate);
        if (includesRange.test(range)) {
          add(candidate.link().getId(), range);
        }
      }
    }
  }

  /** Returns the links that have a part which matches one of these, in ascending order. */
  static Set<Integer> linksMatching(Topology topology, Collection<LinkPart> parts) {
    Search search = new Search(LinkDiff.ANY_LINK, parts, false, false);
    Set<Integer> links = new TreeSet<>();
    near(topology, List.of(search), range -> true).report(search, links);
    return links;
  }

  void add(int link, LinkPart part) {
    all.add(link);
    if (part instanceof LinkPart.Range range) {
      LinkSet links = byRange.computeIfAbsent(range.prefix(), unused -> new LinkSet());
      links.add(link);
      unreportedRanges.put(range.prefix(), links);
      lengths.add(range.prefix().length());
    } else if (part instanceof LinkPart.InterfaceId) {
      withInterfaceId.add(link);
    } else {
      byId.computeIfAbsent(part, unused -> new LinkSet()).add(link);
    }
  }

  /** Returns true if the search matches a part of another link, reported or not. */
  boolean matches(Search search) {
    return anyMatch(search, byRange, links -> links.hasOtherThan(search.link()));
  }

  /** Adds the other links that the search matches. All calls must pass the same set. */
  void report(Search search, Set<Integer> result) {
    var unused =
        anyMatch(
            search,
            unreportedRanges,
            links -> {
              links.report(search.link(), result);
              return false;
            });
  }

  /** Returns true if a range of another link contains this one. */
  boolean isInsideOtherLink(int link, Ipv6Prefix range) {
    return anyContaining(range, links -> links.hasOtherThan(link));
  }

  private boolean anyMatch(
      Search search, NavigableMap<Ipv6Prefix, LinkSet> ranges, Predicate<LinkSet> visitor) {
    if (search.anything()) {
      return visitor.test(all);
    }
    for (LinkPart part : search.parts()) {
      boolean isFound =
          part instanceof LinkPart.Range range
              ? anyContaining(range.prefix(), visitor) || anyInside(range.prefix(), ranges, visitor)
              : byId.containsKey(part) && visitor.test(byId.get(part));
      if (isFound) {
        return true;
      }
    }
    return search.anyInterfaceId() && visitor.test(withInterfaceId);
  }

  private boolean anyContaining(Ipv6Prefix inner, Predicate<LinkSet> visitor) {
    for (int length : lengths) {
      if (length <= inner.length()) {
        LinkSet links = byRange.get(new Ipv6Prefix(inner.address().masked(length), length));
        if (links != null && visitor.test(links)) {
          return true;
        }
      }
    }
    return false;
  }

  // A prefix sorts directly before those that it contains.
  private boolean anyInside(
      Ipv6Prefix outer, NavigableMap<Ipv6Prefix, LinkSet> ranges, Predicate<LinkSet> visitor) {
    for (var entry = ranges.higherEntry(outer);
        entry != null && outer.contains(entry.getKey());
        entry = ranges.higherEntry(entry.getKey())) {
      if (visitor.test(entry.getValue())) {
        return true;
      }
      if (entry.getValue().unreported.isEmpty()) {
        unreportedRanges.remove(entry.getKey());
      }
    }
    return false;
  }
}
