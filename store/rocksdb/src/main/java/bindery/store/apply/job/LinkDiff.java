package bindery.store.apply.job;

import bindery.store.apply.job.LinkPartIndex.Search;
import bindery.store.model.Topology;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the parts that one link change adds and removes by their effect on {@code
 * LinkResolver}.
 *
 * <ul>
 *   <li>A <i>shared</i> range is on several links before and after the change. It selects none.
 *   <li>A <i>revoked</i> part no longer selects what it did: it was removed, or added inside a
 *       range of another link. A lease that matches it may fall back to any other link that it
 *       matches.
 *   <li>Any other part of a changed link can only <i>attract</i> leases to that link.
 * </ul>
 */
final class LinkDiff {
  // A placeholder link id. A LinkPartIndex search skips the parts of its own link, so a part that
  // every search must find is indexed under this id.
  static final int ANY_LINK = -1;

  private final Topology before;
  private final Topology after;
  private final LinkPartIndex revoked = new LinkPartIndex();
  private final LinkPartIndex attracting = new LinkPartIndex();
  private final Map<Integer, Set<LinkPart>> removed = new HashMap<>();
  // The parts of both indexes.
  private final List<LinkPart> effective = new ArrayList<>();
  private @Nullable LinkPartIndex ambiguous;

  LinkDiff(Topology before, Topology after, Set<Integer> changed) {
    this.before = before;
    this.after = after;
    List<LinkPart> added = new ArrayList<>();
    for (int link : changed) {
      Set<LinkPart> parts = LinkPart.of(after, link);
      parts.removeAll(LinkPart.of(before, link));
      added.addAll(withoutShared(parts));
    }
    LinkPartIndex former =
        LinkPartIndex.near(
            before, List.of(new Search(ANY_LINK, added, false, false)), range -> true);
    for (int link : changed) {
      Set<LinkPart> oldParts = LinkPart.of(before, link);
      Set<LinkPart> newParts = LinkPart.of(after, link);
      // Unchanged parts can attract leases too: if several links share a relay or an interface-id,
      // LinkResolver uses their other parts to choose one.
      for (LinkPart part : withoutShared(newParts)) {
        attracting.add(link, part);
        effective.add(part);
        if (!oldParts.contains(part)
            && part instanceof LinkPart.Range range
            && former.isInsideOtherLink(link, range.prefix())) {
          revoked.add(ANY_LINK, part);
        }
      }
      oldParts.removeAll(newParts);
      removed.put(link, oldParts);
    }
    for (LinkPart part : removedParts()) {
      revoked.add(ANY_LINK, part);
      effective.add(part);
    }
  }

  boolean isShared(LinkPart part) {
    return part instanceof LinkPart.Range range
        && before.isOnSeveralLinks(range.prefix(), range.isPool())
        && after.isOnSeveralLinks(range.prefix(), range.isPool());
  }

  private List<LinkPart> withoutShared(Set<LinkPart> parts) {
    return parts.stream().filter(part -> !isShared(part)).toList();
  }

  /** Returns the former links whose definitions match a revoked or attracting part. */
  Set<Integer> linksNearChange() {
    return LinkPartIndex.linksMatching(before, effective);
  }

  Set<LinkPart> removedFrom(int link) {
    return removed.getOrDefault(link, Set.of());
  }

  /** Returns the ranges that are on several links before or after the change. */
  LinkPartIndex ambiguous() {
    if (ambiguous == null) { // few changes need it
      ambiguous = new LinkPartIndex();
      addRepeatedRanges(before, ambiguous);
      addRepeatedRanges(after, ambiguous);
    }
    return ambiguous;
  }

  private static void addRepeatedRanges(Topology topology, LinkPartIndex index) {
    for (Topology.LinkRange range : topology.allRanges()) {
      if (topology.isOnSeveralLinks(range.prefix(), range.isPool())) {
        index.add(ANY_LINK, new LinkPart.Range(range));
      }
    }
  }

  /** Returns the parts that were removed from any link, without the shared ones. */
  List<LinkPart> removedParts() {
    return removed.values().stream().flatMap(parts -> withoutShared(parts).stream()).toList();
  }

  LinkPartIndex revoked() {
    return revoked;
  }

  LinkPartIndex attracting() {
    return attracting;
  }
}
