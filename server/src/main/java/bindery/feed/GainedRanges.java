package bindery.feed;

import bindery.log.v1.Link;
import bindery.log.v1.Prefix;
import bindery.model.Ipv6Prefix;
import bindery.model.PrefixCover;
import bindery.store.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The ranges that a put gives a link which did not have them: prefixes, pools, and aliases as
 * prefixes of 128 bits.
 *
 * <p>A pool that several links have already is none of them: it decides nothing about a lease, and
 * goes on deciding nothing when one link more has it.
 */
final class GainedRanges {
  private final PrefixCover gained;

  /**
   * Of that put.
   *
   * @param held the link as it is; one without any range if there is none
   * @param links all that there are
   */
  GainedRanges(Link held, Link put, List<Link> links) {
    Set<Prefix> pools = new HashSet<>(put.getPoolsList());
    held.getPoolsList().forEach(pools::remove);
    pools.removeAll(shared(pools, links));
    Set<Ipv6Prefix> gained = new TreeSet<>(onLink(put));
    onLink(held).forEach(gained::remove);
    pools.forEach(pool -> gained.add(Topology.of(pool)));
    this.gained = new PrefixCover(gained);
  }

  private static Set<Prefix> shared(Set<Prefix> pools, List<Link> links) {
    if (pools.isEmpty()) {
      return Set.of();
    }
    Map<Prefix, Link> first = new HashMap<>();
    Set<Prefix> shared = new HashSet<>();
    for (Link link : links) {
      for (Prefix pool : link.getPoolsList()) {
        if (pools.contains(pool) && !link.equals(first.computeIfAbsent(pool, none -> link))) {
          shared.add(pool);
        }
      }
    }
    return shared;
  }

  private static List<Ipv6Prefix> onLink(Link link) {
    List<Ipv6Prefix> ranges = new ArrayList<>();
    link.getPrefixesList().forEach(prefix -> ranges.add(Topology.of(prefix)));
    link.getAliasesList().forEach(alias -> ranges.add(new Ipv6Prefix(Topology.of(alias), 128)));
    return ranges;
  }

  boolean isEmpty() {
    return gained.isEmpty();
  }

  /** The first overlap with a range of that link, in words; empty if there is none. */
  Optional<String> overlap(Link link) {
    List<Ipv6Prefix> ranges = onLink(link);
    link.getPoolsList().forEach(pool -> ranges.add(Topology.of(pool)));
    for (Ipv6Prefix theirs : ranges) {
      Ipv6Prefix ours = gained.overlapping(theirs);
      if (ours != null) {
        return Optional.of(ours + ", which overlaps " + theirs + " of link " + link.getName());
      }
    }
    return Optional.empty();
  }
}
