package bindery.feed.link;

import bindery.base.PrefixCover;
import bindery.log.v1.Link;
import bindery.log.v1.Prefix;
import bindery.log.v1.SourceInterfaceId;
import bindery.log.v1.SourceSubnet;
import bindery.model.Ipv6Prefix;
import bindery.store.model.Topology;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a feeder that is restricted to certain sources may put a link. It may change
 * links that no other source uses, and on shared links only its own subnets and interface-ids. So a
 * connector can sync its server's links, but cannot affect another source's leases.
 *
 * <p>It also may not add a range that overlaps another source's link, because the longest match
 * would take leases from there. Existing ranges are not checked, so an operator can allow an
 * overlap by putting the link once.
 *
 * <p>Each request needs a read barrier and an index of all links. It is conditional on the link's
 * version and on the last change of any link. The node repeats the barrier and the check after a
 * concurrent link change. One instance can check a series of puts, because an allowed put never
 * changes the ranges of another source.
 */
final class FeederLinkPolicy {
  private final Set<String> sources;
  private final Map<Ipv6Prefix, String> foreignLinkNames = new HashMap<>();
  private final PrefixCover foreignRanges;
  // A pool that several links already share does not determine a lease's link either way.
  private final Set<Prefix> sharedPools = new HashSet<>();

  /** Creates the policy for a feeder of these sources, given all existing links. */
  FeederLinkPolicy(Set<String> sources, List<Link> links) {
    this.sources = sources;
    Set<Prefix> pools = new HashSet<>();
    for (Link link : links) {
      for (Prefix pool : Set.copyOf(link.getPoolsList())) {
        if (!pools.add(pool)) {
          sharedPools.add(pool);
        }
      }
      if (isUsedByOthers(sources, link)) {
        Stream.concat(prefixesAndAliases(link), link.getPoolsList().stream().map(Topology::of))
            .forEach(range -> foreignLinkNames.putIfAbsent(range, link.getName()));
      }
    }
    foreignRanges = new PrefixCover(foreignLinkNames.keySet());
  }

  /**
   * Returns why the link may not be put; empty if it may.
   *
   * @param existing the current link of that name, or null
   */
  Optional<String> findViolation(@Nullable Link existing, Link updated) {
    return checkOwnership(sources, existing, updated)
        .or(() -> checkOverlap(existing == null ? Link.getDefaultInstance() : existing, updated));
  }

  private Optional<String> checkOverlap(Link existing, Link updated) {
    Set<Ipv6Prefix> added =
        prefixesAndAliases(updated).collect(Collectors.toCollection(TreeSet::new));
    prefixesAndAliases(existing).forEach(added::remove);
    Set<Prefix> existingPools = Set.copyOf(existing.getPoolsList());
    updated.getPoolsList().stream()
        .filter(pool -> !existingPools.contains(pool) && !sharedPools.contains(pool))
        .forEach(pool -> added.add(Topology.of(pool)));
    for (Ipv6Prefix ours : added) {
      Ipv6Prefix theirs = foreignRanges.overlapping(ours);
      if (theirs != null) {
        return Optional.of(
            "would gain %s, which overlaps %s of link %s"
                .formatted(ours, theirs, foreignLinkNames.get(theirs)));
      }
    }
    return Optional.empty();
  }

  private static Stream<Ipv6Prefix> prefixesAndAliases(Link link) {
    return Stream.concat(
        link.getPrefixesList().stream().map(Topology::of),
        link.getAliasesList().stream().map(alias -> new Ipv6Prefix(Topology.of(alias), 128)));
  }

  private static Optional<String> checkOwnership(
      Set<String> sources, @Nullable Link existing, Link updated) {
    if (updated.getSubnetsList().stream().noneMatch(subnet -> isOwn(sources, subnet))) {
      return Optional.of("has no subnet of source " + String.join(" or ", sources));
    }
    if (!foreignSubnets(sources, updated).isEmpty() && existing == null) {
      return Optional.of("has subnets of other sources");
    }
    if (existing == null) {
      return Optional.empty();
    }
    if (isUsedByOthers(sources, existing)
        && !withoutSubnets(existing).equals(withoutSubnets(updated))) {
      return Optional.of(
          "is shared with other sources and would have its prefixes, pools or aliases changed");
    }
    if (!foreignInterfaceIds(sources, existing).equals(foreignInterfaceIds(sources, updated))) {
      return Optional.of("would gain or lose interface-ids of other sources");
    }
    return Set.copyOf(foreignSubnets(sources, existing))
            .equals(Set.copyOf(foreignSubnets(sources, updated)))
        ? Optional.empty()
        : Optional.of("would gain or lose subnets of other sources");
  }

  /**
   * Returns true if the link has subnets of other sources, or has none and so serves all sources.
   */
  private static boolean isUsedByOthers(Set<String> sources, Link link) {
    return link.getSubnetsCount() == 0 || !foreignSubnets(sources, link).isEmpty();
  }

  private static boolean isOwn(Set<String> sources, SourceSubnet subnet) {
    return sources.contains(subnet.getSource());
  }

  private static List<SourceSubnet> foreignSubnets(Set<String> sources, Link link) {
    return link.getSubnetsList().stream().filter(subnet -> !isOwn(sources, subnet)).toList();
  }

  private static Set<SourceInterfaceId> foreignInterfaceIds(Set<String> sources, Link link) {
    return link.getInterfaceIdsList().stream()
        .filter(id -> !sources.contains(id.getSource()))
        .collect(Collectors.toSet());
  }

  private static List<Set<?>> withoutSubnets(Link link) {
    return List.of(
        Set.copyOf(link.getPrefixesList()),
        Set.copyOf(link.getPoolsList()),
        Set.copyOf(link.getAliasesList()));
  }
}
