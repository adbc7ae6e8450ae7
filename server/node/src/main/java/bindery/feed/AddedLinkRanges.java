package bindery.feed;

import bindery.log.v1.Link;
import bindery.log.v1.Prefix;
import bindery.model.Ipv6Prefix;
import bindery.model.PrefixCover;
import bindery.store.model.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Computes the address ranges that a put adds to a link: prefixes, pools, and aliases as /128
 * prefixes.
 *
 * <p>A pool that several links already share is excluded, because it does not determine a lease's
 * link either way.
 */
final class AddedLinkRanges {
  private final PrefixCover added;

  /**
   * Compares two versions of a link.
   *
   * @param existing the current version; without ranges if the link is new
   * @param links all existing links
   */
  AddedLinkRanges(Link existing, Link updated, List<Link> links) {
    Set<Prefix> pools = new HashSet<>(updated.getPoolsList());
    existing.getPoolsList().forEach(pools::remove);
    pools.removeAll(sharedPools(pools, links));
    Set<Ipv6Prefix> added = new TreeSet<>(prefixesAndAliases(updated));
    prefixesAndAliases(existing).forEach(added::remove);
    pools.forEach(pool -> added.add(Topology.of(pool)));
    this.added = new PrefixCover(added);
  }

  private static Set<Prefix> sharedPools(Set<Prefix> pools, List<Link> links) {
    if (pools.isEmpty()) {
      return Set.of();
    }
    Map<Prefix, Link> firstOwner = new HashMap<>();
    Set<Prefix> shared = new HashSet<>();
    for (Link link : links) {
      for (Prefix pool : link.getPoolsList()) {
        if (pools.contains(pool) && !link.equals(firstOwner.computeIfAbsent(pool, none -> link))) {
          shared.add(pool);
        }
      }
    }
    return shared;
  }

  private static List<Ipv6Prefix> prefixesAndAliases(Link link) {
    List<Ipv6Prefix> ranges = new ArrayList<>();
    link.getPrefixesList().forEach(prefix -> ranges.add(Topology.of(prefix)));
    link.getAliasesList().forEach(alias -> ranges.add(new Ipv6Prefix(Topology.of(alias), 128)));
    return ranges;
  }

  boolean isEmpty() {
    return added.isEmpty();
  }

  /** Describes the first overlap with a range of the link; empty if there is none. */
  Optional<String> findOverlap(Link link) {
    List<Ipv6Prefix> ranges = prefixesAndAliases(link);
    link.getPoolsList().forEach(pool -> ranges.add(Topology.of(pool)));
    for (Ipv6Prefix theirs : ranges) {
      Ipv6Prefix ours = added.overlapping(theirs);
      if (ours != null) {
        return Optional.of(ours + ", which overlaps " + theirs + " of link " + link.getName());
      }
    }
    return Optional.empty();
  }
}
