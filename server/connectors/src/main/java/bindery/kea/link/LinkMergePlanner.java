package bindery.kea.link;

import bindery.base.PrefixTable;
import bindery.kea.config.EncodedLink;
import bindery.kea.config.KeaLink;
import bindery.model.Bytes;
import bindery.model.Ipv6Prefix;
import bindery.v1.Link;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Computes the link changes that merge a Kea configuration into the cluster's existing links.
 *
 * <p>A configured link is merged into a stored link that shares a prefix with it, so that both
 * servers of an HA pair use one link although they name it differently. Otherwise it is merged into
 * the stored link of the same name, if they share a subnet id. Otherwise it is new.
 *
 * <p>Two sources that import at once can each create a link for the same prefix. The source with
 * the newer link then merges it into the older one. It does so only for a link that it has just
 * created, because an operator may want links to overlap.
 *
 * <p>Anything that the configuration now has on another link moves there, for example a relay, or a
 * subnet that joined a shared network. A link left empty is deleted.
 *
 * <p>A link that an import named, and that no other source uses, also loses what the configuration
 * no longer has. Other links keep that, because an operator or another source may have added it. A
 * link that the configuration does not mention stays: its leases may still be valid, or it may
 * belong to another server of the source.
 */
public final class LinkMergePlanner {
  private final String source;
  private final Map<String, LinkDraft> drafts = new LinkedHashMap<>();
  // Indexed because an import may have thousands of links.
  private final Map<Ipv6Prefix, List<LinkDraft>> byPrefix = new HashMap<>();
  private final Map<Ipv6Prefix, List<LinkDraft>> byPool = new HashMap<>();
  private final Map<Long, LinkDraft> bySubnet = new HashMap<>();

  // The import cannot change these links, so only their names are kept.
  private final Set<String> unrelatedNames = new HashSet<>();

  private LinkMergePlanner(String source, Iterable<Link> stored, List<KeaLink> configured) {
    this.source = source;
    Set<Ipv6Prefix> prefixes = new HashSet<>();
    configured.forEach(link -> prefixes.addAll(link.prefixes()));
    for (Link link : stored) {
      LinkDraft draft = new LinkDraft(link, source);
      if (draft.before.subnetIds.isEmpty()
          && draft.before.prefixes.stream().noneMatch(prefixes::contains)) {
        unrelatedNames.add(draft.name);
        continue;
      }
      drafts.put(draft.name, draft);
      draft.before.prefixes.forEach(prefix -> bucket(byPrefix, prefix).add(draft));
      draft.before.pools.forEach(pool -> bucket(byPool, pool).add(draft));
      draft.before.subnetIds.forEach(id -> bySubnet.put(id, draft));
    }
  }

  private static List<LinkDraft> bucket(Map<Ipv6Prefix, List<LinkDraft>> index, Ipv6Prefix key) {
    return index.computeIfAbsent(key, absent -> new ArrayList<>(1));
  }

  /**
   * The planned changes.
   *
   * @param changes in execution order; a link may be put several times, so that no subnet is ever
   *     on two links
   * @param unchanged names of the links that already match the configuration
   */
  public record Plan(List<Change> changes, List<String> unchanged) {
    public Plan {
      changes = List.copyOf(changes);
      unchanged = List.copyOf(unchanged);
    }

    /**
     * Returns the final contents of each changed link by name; a deleted link has only its name.
     */
    Map<String, EncodedLink> finalLinks() {
      Map<String, EncodedLink> links = new LinkedHashMap<>();
      changes.forEach(change -> links.put(change.name(), change.encoded()));
      return links;
    }
  }

  /** A put or deletion of one link, based on a stored version, which is 0 for a new link. */
  public record Change(EncodedLink encoded, long storedVersion, boolean isDeletion) {
    Change(Link link, long storedVersion, boolean isDeletion) {
      this(EncodedLink.of(link), storedVersion, isDeletion);
    }

    String name() {
      return encoded.name();
    }

    Link link() {
      return encoded.decode();
    }
  }

  /**
   * Plans the changes.
   *
   * @param isComplete false if the server may have more than {@code links}, so that nothing is
   *     removed for being absent
   * @param kept the stored links that lose only what moves
   * @param created the stored links that this import has created
   */
  static Plan plan(
      List<KeaLink> links,
      boolean isComplete,
      String source,
      Iterable<Link> stored,
      Set<String> kept,
      Set<String> created) {
    LinkMergePlanner merge = new LinkMergePlanner(source, stored, links);
    merge.drafts.values().forEach(draft -> draft.isKept = kept.contains(draft.name));
    Map<KeaLink, LinkDraft> targets = merge.assignTargets(links, created);
    targets.forEach(merge::removeFromOtherLinks);
    merge.removeReassignedSelectors(targets, isComplete);
    merge.moveToSuccessors();
    targets.forEach((link, draft) -> merge.add(link, draft, isComplete));
    List<String> unchanged =
        targets.values().stream()
            .filter(draft -> draft.version > 0 && draft.after.equals(draft.before))
            .map(draft -> draft.name)
            .toList();
    Collection<LinkDraft> inOrder = new ArrayList<>(targets.values());
    merge.drafts.values().stream().filter(draft -> !draft.isClaimed).forEach(inOrder::add);
    return new Plan(LinkChangeSequencer.order(inOrder, source), unchanged);
  }

  /** Maps each configured link to a distinct target link, in configuration order. */
  private Map<KeaLink, LinkDraft> assignTargets(List<KeaLink> links, Set<String> created) {
    Map<KeaLink, LinkDraft> found = new HashMap<>();
    // Matching by name precedes that by prefix, so that a link keeps its name if possible.
    for (Function<KeaLink, Optional<LinkDraft>> search :
        List.<Function<KeaLink, Optional<LinkDraft>>>of(
            link -> findOlderDuplicate(link, created),
            this::findByPrefixAndName,
            this::findByPrefix,
            this::findRenumbered)) {
      for (KeaLink link : links) {
        if (!found.containsKey(link)) {
          search.apply(link).ifPresent(draft -> found.put(link, claim(draft)));
        }
      }
    }
    Map<KeaLink, LinkDraft> targets = new LinkedHashMap<>();
    for (KeaLink link : links) {
      LinkDraft draft = found.get(link);
      targets.put(link, draft == null ? claim(createDraft(link)) : draft);
    }
    return targets;
  }

  private static LinkDraft claim(LinkDraft draft) {
    draft.isClaimed = true;
    return draft;
  }

  private Optional<LinkDraft> findOlderDuplicate(KeaLink link, Set<String> created) {
    return link.subnetIds().stream()
        .map(bySubnet::get)
        .filter(own -> own != null && created.contains(own.name))
        .flatMap(
            own ->
                candidates(link)
                    .filter(other -> other.id < own.id && other.before.subnetIds.isEmpty()))
        .min(Comparator.comparingLong(other -> other.id));
  }

  // A link with only a placeholder has been merged, by a feeder that may not delete it.
  private Optional<LinkDraft> findByPrefixAndName(KeaLink link) {
    return candidates(link)
        .filter(draft -> draft.name.equals(link.name()))
        .filter(
            draft -> draft.before.subnetIds.stream().noneMatch(LinkChangeSequencer::isPlaceholder))
        .findFirst();
  }

  private Optional<LinkDraft> findByPrefix(KeaLink link) {
    // Choose the largest overlap, so that the same configuration always finds the same link.
    return candidates(link)
        .reduce((one, other) -> overlap(other, link) > overlap(one, link) ? other : one);
  }

  private Stream<LinkDraft> candidates(KeaLink link) {
    return link.prefixes().stream()
        .flatMap(prefix -> byPrefix.getOrDefault(prefix, List.of()).stream())
        .distinct()
        .filter(draft -> !draft.isClaimed);
  }

  private static long overlap(LinkDraft draft, KeaLink link) {
    return Stream.concat(
            link.subnetIds().stream().filter(draft.before.subnetIds::contains),
            link.prefixes().stream().filter(draft.before.prefixes::contains))
        .count();
  }

  // Matches a subnet whose prefix changed while clients still have leases from the old one.
  private Optional<LinkDraft> findRenumbered(KeaLink link) {
    return Optional.ofNullable(drafts.get(link.name()))
        .filter(draft -> !draft.isClaimed)
        .filter(draft -> link.subnetIds().stream().anyMatch(draft.before.subnetIds::contains));
  }

  private LinkDraft createDraft(KeaLink link) {
    String qualifiedName =
        link.name().startsWith(source + "/") ? link.name() : source + "/" + link.name();
    String name =
        Stream.concat(
                Stream.of(link.name(), qualifiedName),
                link.prefixes().stream().map(prefix -> source + "/" + prefix))
            .filter(
                candidate -> !drafts.containsKey(candidate) && !unrelatedNames.contains(candidate))
            .findFirst()
            .orElse(link.name());
    LinkDraft draft = new LinkDraft(Link.newBuilder().setName(name).build(), source);
    drafts.put(name, draft);
    return draft;
  }

  private void removeFromOtherLinks(KeaLink link, LinkDraft to) {
    for (Long id : link.subnetIds()) {
      LinkDraft from = bySubnet.get(id);
      if (from != null && from != to) {
        from.after.subnetIds.remove(id);
      }
    }
    for (Ipv6Prefix pool : link.pools()) {
      previousOwners(byPool, pool, to).forEach(from -> from.after.pools.remove(pool));
    }
    for (Ipv6Prefix prefix : link.prefixes()) {
      previousOwners(byPrefix, prefix, to)
          .forEach(
              from -> {
                from.after.prefixes.remove(prefix);

                if (from.after.prefixes.isEmpty() && !from.isClaimed) {
                  from.successor = to;
                }
              });
    }
  }

  // A relay address or interface-id that stayed on its former link would keep attracting leases.
  // Several links can share one, so a link that an incomplete list omits may still have it.
  private void removeReassignedSelectors(Map<KeaLink, LinkDraft> targets, boolean isComplete) {
    PrefixTable<LinkDraft> byRelay = new PrefixTable<>();
    Set<Bytes> interfaceIds = new HashSet<>();
    targets.forEach(
        (link, draft) -> {
          link.prefixes().forEach(prefix -> byRelay.add(prefix, draft));
          link.relays().forEach(relay -> byRelay.add(new Ipv6Prefix(relay, 128), draft));
          interfaceIds.addAll(link.interfaceIds());
        });
    for (LinkDraft draft : drafts.values()) {
      if (!draft.before.subnetIds.isEmpty() && (isComplete || draft.isClaimed)) {
        draft.after.aliases.removeIf(
            alias -> {
              List<LinkDraft> owners = byRelay.longestMatch(alias).values();
              return !owners.isEmpty() && !owners.contains(draft);
            });
        draft.after.interfaceIds.removeIf(
            id ->
                id.getSource().equals(source)
                    && interfaceIds.contains(Bytes.wrap(id.getInterfaceId().toByteArray())));
      }
    }
  }

  private void add(KeaLink link, LinkDraft draft, boolean isComplete) {
    boolean isNamedByImport = draft.name.equals(link.name()) || draft.name.startsWith(source + "/");
    if (isComplete
        && !draft.isKept
        && isNamedByImport
        && draft.after.otherSourceSubnets.isEmpty()) {
      draft.after.clearRanges();
      draft.after.subnetIds.clear();
    }
    draft.after.subnetIds.removeIf(LinkChangeSequencer::isPlaceholder);
    if (!draft.isKept) {
      draft.after.removeInterfaceIds(source);
    }
    draft.after.add(link, source);
  }

  // Links that do not belong to this source are never changed.
  private static Stream<LinkDraft> previousOwners(
      Map<Ipv6Prefix, List<LinkDraft>> index, Ipv6Prefix range, LinkDraft to) {
    return index.getOrDefault(range, List.of()).stream()
        .filter(from -> from != to && (from.isClaimed || !from.before.subnetIds.isEmpty()));
  }

  // Moves the remaining contents of deleted links, such as the HA partner's subnets, to their
  // successors.
  private void moveToSuccessors() {
    for (LinkDraft draft : drafts.values()) {
      LinkDraft successor = draft.successor;
      if (successor != null) {
        draft.after.subnetIds.removeIf(LinkChangeSequencer::isPlaceholder);
        successor.isKept |= draft.isKept;
        successor.after.add(draft.after);
        draft.after.subnetIds.clear();
      }
    }
  }
}
