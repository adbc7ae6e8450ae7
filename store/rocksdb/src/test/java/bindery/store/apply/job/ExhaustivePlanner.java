package bindery.store.apply.job;

import static bindery.store.apply.job.LinkDiff.ANY_LINK;

import bindery.base.PrefixCover;
import bindery.log.v1.Job;
import bindery.log.v1.Link;
import bindery.log.v1.Outliers;
import bindery.log.v1.Prefix;
import bindery.log.v1.Rehome;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.store.apply.job.LinkPartIndex.Search;
import bindery.store.apply.lease.LinkResolver;
import bindery.store.apply.lease.OutlierSummary;
import bindery.store.apply.lease.Overlay;
import bindery.store.model.Topology;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans a link change by comparing it with every link. Its plans define the rules of level 11, so
 * {@link RehomingPlanner} must give the same.
 */
final class ExhaustivePlanner {
  private static final Prefix ALL_ADDRESSES =
      Prefix.newBuilder().setAddress(ByteString.copyFrom(new byte[Ipv6Address.SIZE])).build();
  private static final Outliers UNKNOWN =
      Outliers.newBuilder()
          .addLeases(ALL_ADDRESSES)
          .addRelays(ALL_ADDRESSES)
          .setOverflow(true)
          .build();

  private final RowReader reader;
  private final Overlay overlay;
  private final Topology before;
  private final Topology after;
  private final Set<Integer> changed;
  private final Diff diff;
  private final Set<Integer> scanned = new TreeSet<>();
  private final Set<Integer> waiting = new TreeSet<>();
  private final List<Search> fallbacks = new ArrayList<>();
  private final Set<Integer> rebuilt = new TreeSet<>();

  ExhaustivePlanner(
      RowReader reader, Overlay overlay, Topology before, Topology after, Set<Integer> changed) {
    this.reader = reader;
    this.overlay = overlay;
    this.before = before;
    this.after = after;
    this.changed = changed;
    diff = new Diff(before, after, changed);
  }

  Optional<Rehome> plan(List<Job> pending) {
    changed.stream().filter(link -> before.byId(link).isPresent()).forEach(this::updateOutliers);
    boolean isUpgrading = pending.stream().anyMatch(job -> job.getRehome().getRecordsOutliers());
    Map<Integer, Outliers> outliers = overlay.outliers().readAll();
    Set<Integer> links = new TreeSet<>(outliers.keySet());
    links.add(LinkResolver.NO_LINK);
    links.addAll(RehomingJobs.changedLinks(pending));
    before.links().forEach(link -> links.add(link.getId()));
    for (int link : links) {
      planLink(
          link, isUpgrading ? UNKNOWN : outliers.getOrDefault(link, Outliers.getDefaultInstance()));
    }
    addFallbackLinks();
    rebuildRelayLinks();
    return scanned.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Rehome.newBuilder()
                .addAllLinks(waiting)
                .addAllChanged(changed)
                .addAllScanned(scanned)
                .build());
  }

  private void updateOutliers(int link) {
    OutlierSummary summary = overlay.outliers().edit(link);
    after.byId(link).ifPresent(current -> current.getSubnetsList().forEach(summary::removeSubnet));
    for (LinkPart part : diff.removedFrom(link)) {
      if (part instanceof LinkPart.Range range) {
        summary.addLeases(range.prefix());
        if (!range.isPool()) {
          summary.addRelays(range.prefix());
        }
      } else if (part instanceof LinkPart.Subnet subnet) {
        summary.addSubnet(subnet.id());
      } else if (part instanceof LinkPart.Name name) {
        summary.addName(name.name());
      }
    }
  }

  private void planLink(int link, Outliers outliers) {
    Search search = searchFor(link, outliers);
    if (!diff.removedFrom(link).isEmpty() || hasSubnets(before, link) != hasSubnets(after, link)) {
      rebuilt.add(link);
    }
    boolean isRevoked = rebuilt.contains(link) || diff.revoked().matches(search);
    boolean mayLose = isRevoked || diff.attracting().matches(search);
    if ((mayLose || after.byId(link).isEmpty()) && isEmpty(link)) {
      overlay.outliers().edit(link).clear();
      return;
    }
    if (!mayLose) {
      return;
    }
    scanned.add(link);
    diff.attracting().report(search, waiting);
    if (outliers.getRelaysCount() > 0) {
      waiting.add(LinkResolver.NO_LINK);
    }
    if (isRevoked || (search.anyInterfaceId() && hasInterfaceIds(link))) {
      Outliers selecting = link == LinkResolver.NO_LINK ? Outliers.getDefaultInstance() : outliers;
      fallbacks.add(
          new Search(
              link,
              LinkPart.of(selecting),
              isRevoked && search.anyInterfaceId(),
              selecting.getOverflow()));
    }
  }

  private Search searchFor(int link, Outliers outliers) {
    Set<LinkPart> parts = LinkPart.of(after, link);
    parts.addAll(LinkPart.of(outliers));
    boolean anyInterfaceId =
        (outliers.getSubnetsCount() > 0 || outliers.getOverflow())
            && (outliers.getLeasesCount() > 0
                || diff.ambiguous().matches(new Search(link, parts, false, false)));
    return new Search(link, parts, anyInterfaceId, outliers.getOverflow());
  }

  private void addFallbackLinks() {
    if (fallbacks.isEmpty()) {
      return;
    }
    LinkPartIndex index = new LinkPartIndex();
    for (Link link : after.links()) {
      diff.withoutShared(LinkPart.of(after, link.getId()))
          .forEach(part -> index.add(link.getId(), part));
    }
    fallbacks.forEach(search -> index.report(search, waiting));
    index.report(new Search(ANY_LINK, diff.removedParts(), false, false), waiting);
  }

  private void rebuildRelayLinks() {
    if (rebuilt.isEmpty()) {
      return;
    }
    List<Ipv6Prefix> relays = new ArrayList<>();
    overlay
        .relayLinks()
        .removeLinks(
            rebuilt,
            (link, relay) -> {
              if (scanned.contains(link)) {
                overlay.outliers().edit(link).addRelays(Topology.host(relay));
              }
            });
    for (int link : rebuilt) {
      overlay
          .outliers()
          .edit(link)
          .toProto()
          .getRelaysList()
          .forEach(range -> relays.add(Topology.of(range)));
    }
    waiting.add(LinkResolver.NO_LINK);
    PrefixCover cover = new PrefixCover(relays);
    for (Link link : after.links()) {
      if (Topology.rangesOf(link).stream().anyMatch(range -> cover.overlapping(range) != null)) {
        waiting.add(link.getId());
      }
    }
  }

  private static boolean hasSubnets(Topology topology, int link) {
    return topology.byId(link).filter(it -> it.getSubnetsCount() > 0).isPresent();
  }

  private boolean hasInterfaceIds(int link) {
    return after.byId(link).filter(it -> it.getInterfaceIdsCount() > 0).isPresent();
  }

  private boolean isEmpty(int link) {
    try (RowIterator bindings = reader.prefix(ColumnFamily.BINDING, Keys.link(link))) {
      return !bindings.next();
    }
  }

  private static final class Diff {

    private final Set<LinkPart> shared = new HashSet<>();
    private final LinkPartIndex ambiguous = new LinkPartIndex();
    private final LinkPartIndex revoked = new LinkPartIndex();
    private final LinkPartIndex attracting = new LinkPartIndex();
    private final Map<Integer, Set<LinkPart>> removed = new HashMap<>();

    Diff(Topology before, Topology after, Set<Integer> changed) {
      Set<LinkPart> repeatedBefore = findRepeatedRanges(before);
      findRepeatedRanges(after).stream().filter(repeatedBefore::contains).forEach(shared::add);
      LinkPartIndex former = indexNearChanges(before, after, changed);
      for (int link : changed) {
        Set<LinkPart> oldParts = LinkPart.of(before, link);
        Set<LinkPart> newParts = LinkPart.of(after, link);
        for (LinkPart part : withoutShared(newParts)) {
          attracting.add(link, part);
          if (!oldParts.contains(part)
              && part instanceof LinkPart.Range range
              && former.isInsideOtherLink(link, range.prefix())) {
            revoked.add(ANY_LINK, part);
          }
        }
        oldParts.removeAll(newParts);
        removed.put(link, oldParts);
      }
      removedParts().forEach(part -> revoked.add(ANY_LINK, part));
    }

    private Set<LinkPart> findRepeatedRanges(Topology topology) {
      Set<LinkPart> seen = new HashSet<>();
      Set<LinkPart> repeated = new HashSet<>();
      for (Link link : topology.links()) {
        for (LinkPart part : LinkPart.of(topology, link.getId())) {
          if (part instanceof LinkPart.Range && !seen.add(part) && repeated.add(part)) {
            ambiguous.add(ANY_LINK, part);
          }
        }
      }
      return repeated;
    }

    private static LinkPartIndex indexNearChanges(
        Topology before, Topology after, Set<Integer> changed) {
      PrefixCover near =
          new PrefixCover(
              changed.stream()
                  .flatMap(id -> after.byId(id).stream())
                  .flatMap(link -> Topology.rangesOf(link).stream())
                  .toList());
      LinkPartIndex index = new LinkPartIndex();
      for (Link link : before.links()) {
        for (Ipv6Prefix range : Topology.rangesOf(link)) {
          if (near.overlapping(range) != null) {
            index.add(link.getId(), new LinkPart.Range(range, false));
          }
        }
      }
      return index;
    }

    List<LinkPart> withoutShared(Set<LinkPart> parts) {
      return parts.stream().filter(part -> !shared.contains(part)).toList();
    }

    Set<LinkPart> removedFrom(int link) {
      return removed.getOrDefault(link, Set.of());
    }

    LinkPartIndex ambiguous() {
      return ambiguous;
    }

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
}
