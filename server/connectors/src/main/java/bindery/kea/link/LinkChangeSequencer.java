package bindery.kea.link;

import bindery.kea.link.LinkMergePlanner.Change;
import bindery.v1.Link;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Orders link changes so that a subnet id is never on two links and every lease always has a link.
 * A feeder may also put only links that have one of its own subnets.
 *
 * <p>First, links gain their new contents, each after its new ids have left their old link. Then
 * empty links are deleted. Finally, links lose what has moved elsewhere. A link that would have no
 * subnet gets a placeholder id that no Kea subnet uses.
 */
final class LinkChangeSequencer {
  /** Placeholder ids range from here to 4294967295; Kea numbers its subnets from 1. */
  private static final long PLACEHOLDER_ID_MIN = 0xffff_0000L;

  private static final long PLACEHOLDER_ID_MAX = 0xffff_ffffL;

  private final String source;
  // the link that has each subnet id after the changes so far
  private final Map<Long, LinkDraft> owners = new HashMap<>();
  private final Set<Long> usedIds = new HashSet<>();
  private final List<Change> changes = new ArrayList<>();
  private long nextPlaceholder = PLACEHOLDER_ID_MAX;

  private LinkChangeSequencer(String source) {
    this.source = source;
  }

  static boolean isPlaceholder(long subnetId) {
    return subnetId >= PLACEHOLDER_ID_MIN;
  }

  static List<Change> order(Collection<LinkDraft> drafts, String source) {
    LinkChangeSequencer sequencer = new LinkChangeSequencer(source);
    for (LinkDraft draft : drafts) {
      draft.before.subnetIds.forEach(id -> sequencer.owners.put(id, draft));
      sequencer.usedIds.addAll(draft.before.subnetIds);
      sequencer.usedIds.addAll(draft.after.subnetIds);
    }
    Map<LinkDraft, LinkContents> expanded = new HashMap<>();
    drafts.forEach(draft -> expanded.put(draft, sequencer.expandedContents(draft)));
    Map<LinkDraft, LinkContents> current = new HashMap<>();
    drafts.forEach(draft -> current.put(draft, draft.before));
    sequencer.expandAll(drafts, expanded, current);
    for (LinkDraft draft : drafts) {
      if (draft.shouldDelete()) {
        Link link = Link.newBuilder().setName(draft.name).build();
        sequencer.changes.add(new Change(link, draft.version, true));
      }
    }
    for (LinkDraft draft : drafts) {
      if (!draft.shouldDelete()) {
        sequencer.put(draft, draft.after, current);
      }
    }
    return sequencer.changes;
  }

  // Returns the union of the old and new ranges, with the final subnet ids.
  private LinkContents expandedContents(LinkDraft draft) {
    boolean losesAllIds = draft.after.subnetIds.isEmpty() && !draft.before.subnetIds.isEmpty();
    if (losesAllIds) {
      draft.after.subnetIds.add(
          draft.before.subnetIds.stream()
              .filter(LinkChangeSequencer::isPlaceholder)
              .findFirst()
              .orElseGet(this::allocatePlaceholder));
    }
    LinkContents expanded = draft.before.copy();
    if (!draft.shouldDelete()) {
      expanded.addRanges(draft.after);
    }
    expanded.subnetIds.clear();
    expanded.subnetIds.addAll(draft.after.subnetIds);
    // Most links need no intermediate state, and can share the memory.
    return expanded.equals(draft.after) ? draft.after : expanded;
  }

  private long allocatePlaceholder() {
    while (!usedIds.add(nextPlaceholder)) {
      nextPlaceholder--;
    }
    return nextPlaceholder;
  }

  private void expandAll(
      Collection<LinkDraft> drafts,
      Map<LinkDraft, LinkContents> expanded,
      Map<LinkDraft, LinkContents> current) {
    Deque<LinkDraft> waiting = new ArrayDeque<>(drafts);
    Set<LinkDraft> released = new HashSet<>();
    int skipped = 0; // links skipped in a row
    while (!waiting.isEmpty()) {
      LinkDraft draft = waiting.remove();
      LinkContents target = expanded.getOrDefault(draft, draft.before);
      boolean isStuck = skipped > waiting.size();
      boolean isUnresolvable = isStuck && released.contains(draft) && released.containsAll(waiting);
      if (areIdsAvailable(target, draft) || isUnresolvable) {
        put(draft, target, current);
        skipped = 0;
      } else {
        if (isStuck && released.add(draft)) {
          // The ids form a cycle: links release their old ids one by one until a link can proceed.
          put(draft, releaseOldIds(current.getOrDefault(draft, draft.before), target), current);
          skipped = 0;
        }
        waiting.add(draft);
        skipped++;
      }
    }
  }

  // Returns the contents without the ids that the link will lose.
  private LinkContents releaseOldIds(LinkContents contents, LinkContents target) {
    LinkContents released = contents.copy();
    released.subnetIds.retainAll(target.subnetIds);
    if (released.subnetIds.isEmpty() && !contents.subnetIds.isEmpty()) {
      released.subnetIds.add(allocatePlaceholder());
    }
    return released;
  }

  private boolean areIdsAvailable(LinkContents target, LinkDraft draft) {
    return target.subnetIds.stream()
        .map(owners::get)
        .allMatch(owner -> owner == null || owner == draft);
  }

  private void put(LinkDraft draft, LinkContents contents, Map<LinkDraft, LinkContents> current) {
    LinkContents before = current.put(draft, contents);
    if (!contents.equals(before)) {
      if (before != null) {
        before.subnetIds.forEach(id -> owners.remove(id, draft));
      }
      contents.subnetIds.forEach(id -> owners.put(id, draft));
      changes.add(new Change(contents.toLink(draft.name, source), draft.version, false));
    }
  }
}
