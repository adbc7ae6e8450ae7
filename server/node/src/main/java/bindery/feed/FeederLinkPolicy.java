package bindery.feed;

import bindery.log.v1.Link;
import bindery.log.v1.SourceInterfaceId;
import bindery.log.v1.SourceSubnet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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
 * <p>Each change needs a read barrier and a check of all links. It is conditional on the link's
 * version and, from level 2, on the last change of any link, so the node repeats both after a
 * concurrent change.
 */
final class FeederLinkPolicy {
  private FeederLinkPolicy() {}

  /**
   * Returns why the link may not be put; empty if it may.
   *
   * @param links all existing links
   */
  static Optional<String> findViolation(Set<String> sources, List<Link> links, Link updated) {
    Link existing =
        links.stream()
            .filter(link -> link.getName().equals(updated.getName()))
            .findFirst()
            .orElse(null);
    Optional<String> violation = checkOwnership(sources, existing, updated);
    return violation.isPresent() ? violation : checkOverlap(sources, links, existing, updated);
  }

  private static Optional<String> checkOverlap(
      Set<String> sources, List<Link> links, @Nullable Link existing, Link updated) {
    AddedLinkRanges added =
        new AddedLinkRanges(
            existing == null ? Link.getDefaultInstance() : existing, updated, links);
    if (added.isEmpty()) {
      return Optional.empty();
    }
    return links.stream()
        .filter(link -> !link.getName().equals(updated.getName()) && isUsedByOthers(sources, link))
        .map(added::findOverlap)
        .flatMap(Optional::stream)
        .findFirst()
        .map(overlap -> "would gain " + overlap);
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
