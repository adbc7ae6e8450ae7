package bindery.store;

import bindery.log.v1.DeleteLink;
import bindery.log.v1.Link;
import bindery.log.v1.PutLink;
import bindery.log.v1.Refusal;
import bindery.model.Ipv6Prefix;
import bindery.model.PrefixCover;
import bindery.store.LinkRules.RefusedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Puts and deletes of links. The entry changes the link at once and begins the job that moves the
 * leases whose link is decided anew by it; where there are few, its first step is the last.
 */
final class LinkChanges {
  private final RowReader rows;
  private final Topology before;
  private final EntryLimits limits;

  LinkChanges(RowReader rows, Topology before, EntryLimits limits) {
    this.rows = rows;
    this.before = before;
    this.limits = limits;
  }

  /**
   * What became of a change: the link as it is put or was deleted, or why it was refused.
   *
   * @param after the topology that holds from here on; null if it was refused
   * @param affected links that leases may leave or come to; empty if none
   */
  record Change(
      @Nullable Link link,
      @Nullable Topology after,
      Set<Integer> affected,
      @Nullable Refusal refusal) {}

  /** Makes or replaces a link. */
  Change put(PutLink request, RowBatch batch) {
    try {
      Link asked = request.getLink();
      Link held = before.byName(asked.getName()).orElse(null);
      LinkRules.checkPut(request, held);
      checkLinksChanged(request);
      checkWellFormed(asked);
      LinkRules.checkSubnets(
          asked, subnet -> before.ofSubnet(subnet.getSource(), subnet.getSubnetId()));
      checkParts(asked, held);
      int id = held == null ? nextId(batch) : held.getId();
      Link link = asked.toBuilder().setId(id).setVersion(LinkRules.version(held) + 1).build();
      batch.put(Family.LINK, Keys.link(id), MetaRow.message(link));
      return changed(link, held, link);
    } catch (RefusedException e) {
      return new Change(null, null, Set.of(), e.refusal());
    }
  }

  /** Deletes a link. */
  Change delete(DeleteLink request, RowBatch batch) {
    try {
      Link held = LinkRules.checkDelete(request, before.byName(request.getName()).orElse(null));
      batch.delete(Family.LINK, Keys.link(held.getId()));
      return changed(held, held, null);
    } catch (RefusedException e) {
      return new Change(null, null, Set.of(), e.refusal());
    }
  }

  private Change changed(Link told, @Nullable Link held, @Nullable Link link) {
    List<Link> links = new ArrayList<>(before.links());
    links.removeIf(other -> other.getId() == told.getId());
    if (link != null) {
      links.add(link);
    }
    return new Change(told, Topology.of(links), affected(held, link), null);
  }

  private void checkLinksChanged(PutLink request) throws RefusedException {
    boolean isSaid = request.hasExpectedLinksChanged() && !limits.equals(EntryLimits.NONE);
    if (isSaid
        && MetaRow.readNumber(rows, MetaKey.LINKS_CHANGED) != request.getExpectedLinksChanged()) {
      throw new RefusedException(
          Refusal.Code.VERSION_MISMATCH,
          "another link was changed at the same time as link "
              + request.getLink().getName()
              + " (put it again)");
    }
  }

  private static void checkWellFormed(Link link) throws RefusedException {
    try {
      var unused = ranges(link); // each is read
      if (link.getName().isEmpty()) {
        throw new RefusedException(Refusal.Code.CONFLICT, "a link without a name");
      }
    } catch (IllegalArgumentException e) {
      throw new RefusedException(
          Refusal.Code.CONFLICT, "link " + link.getName() + ": " + e.getMessage());
    }
  }

  private void checkParts(Link link, @Nullable Link held) throws RefusedException {
    long total =
        before.links().stream().mapToLong(LinkRules::parts).sum()
            - LinkRules.parts(held)
            + LinkRules.parts(link);
    if (LinkRules.exceedsLimit(link, held, total, limits)) {
      throw new RefusedException(
          Refusal.Code.TOO_MANY_ROWS,
          "link "
              + link.getName()
              + ": all links would have "
              + total
              + " prefixes, pools, aliases and subnets (expected at most "
              + limits.linkParts()
              + ")");
    }
  }

  private int nextId(RowBatch batch) {
    long id = MetaRow.readNumber(rows, MetaKey.LINK_ID) + 1;
    batch.put(Family.META, MetaKey.LINK_ID.octets(), MetaRow.number(id));
    return (int) id;
  }

  /**
   * The link itself, and every other that shares a range with what it was or is. All of them if a
   * lease may be called here from anywhere, or go there: by a name that was given before, by a
   * subnet id, by an alias, from a link that only a subnet id led to, or since the link is no more.
   */
  private Set<Integer> affected(@Nullable Link held, @Nullable Link link) {
    if (held != null && link != null && isSame(held, link)) {
      return Set.of();
    }
    Set<Integer> ids = new TreeSet<>();
    boolean isAll = reachesAll(held, link);
    if (isAll) {
      before.links().forEach(other -> ids.add(other.getId()));
    }
    for (Link changed : Arrays.asList(held, link)) {
      if (changed != null) {
        ids.add(changed.getId());
      }
      if (changed != null && !isAll) {
        PrefixCover ranges = new PrefixCover(ranges(changed));
        before.links().stream()
            .filter(other -> overlaps(other, ranges))
            .forEach(other -> ids.add(other.getId()));
      }
    }
    return ids;
  }

  private boolean reachesAll(@Nullable Link held, @Nullable Link link) {
    boolean isAnyBySubnet =
        !limits.equals(EntryLimits.NONE)
            && before.links().stream().anyMatch(other -> other.getSubnetsCount() > 0);
    if (link == null || isAnyBySubnet) {
      return true;
    }
    if (held == null) {
      boolean isAnyDeleted = link.getId() > before.links().size() + 1;
      return isAnyDeleted || link.getSubnetsCount() > 0 || link.getAliasesCount() > 0;
    }
    return !held.getSubnetsList().equals(link.getSubnetsList())
        || !held.getAliasesList().equals(link.getAliasesList());
  }

  private static boolean isSame(Link held, Link link) {
    return held.toBuilder().clearVersion().build().equals(link.toBuilder().clearVersion().build());
  }

  private static boolean overlaps(Link other, PrefixCover ranges) {
    return ranges(other).stream().anyMatch(theirs -> ranges.overlapping(theirs) != null);
  }

  private static List<Ipv6Prefix> ranges(Link link) {
    List<Ipv6Prefix> ranges = new ArrayList<>();
    link.getPrefixesList().forEach(prefix -> ranges.add(Topology.of(prefix)));
    link.getPoolsList().forEach(pool -> ranges.add(Topology.of(pool)));
    link.getAliasesList().forEach(alias -> ranges.add(new Ipv6Prefix(Topology.of(alias), 128)));
    return ranges;
  }
}
