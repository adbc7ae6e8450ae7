package bindery.store.apply.job;

import bindery.log.v1.Job;
import bindery.log.v1.Outliers;
import bindery.log.v1.Prefix;
import bindery.log.v1.Rehome;
import bindery.model.Ipv6Address;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides for one link change which links may lose leases and must be scanned, and which may gain
 * leases, so that their queries must wait for the scan. It reads no lease: it compares the {@link
 * LinkDiff} with each link's definition and {@link LinkOutliers}. Both sets may be too large, but
 * never too small.
 *
 * <p>A new rule in {@link LinkResolver} needs its counterpart here.
 */
final class RehomingPlanner {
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
  private final LinkDiff diff;
  private final Set<Integer> scanned = new TreeSet<>();
  private final Set<Integer> waiting = new TreeSet<>();
  // The links whose leases may fall back to an unchanged link.
  private final List<Search> fallbacks = new ArrayList<>();
  // The links whose RelayLinks the scan must rebuild.
  private final Set<Integer> rebuilt = new TreeSet<>();

  RehomingPlanner(
      RowReader reader, Overlay overlay, Topology before, Topology after, Set<Integer> changed) {
    this.reader = reader;
    this.overlay = overlay;
    this.before = before;
    this.after = after;
    this.changed = changed;
    diff = new LinkDiff(before, after, changed);
  }

  /**
   * Returns the job, or empty if no lease can move. Also updates the outliers and relay links in
   * the overlay.
   */
  Optional<Rehome> plan(List<Job> pending) {
    changed.stream().filter(link -> before.byId(link).isPresent()).forEach(this::updateOutliers);
    boolean isUpgrading = pending.stream().anyMatch(job -> job.getRehome().getRecordsOutliers());
    Map<Integer, Outliers> outliers = overlay.outliers().readAll();
    Set<Integer> links = new TreeSet<>(outliers.keySet());
    links.add(LinkResolver.NO_LINK);
    links.addAll(RehomingJobs.changedLinks(pending));
    if (isUpgrading) {
      before.links().forEach(link -> links.add(link.getId()));
    } else {
      // No other link can lose a lease: its definition describes them all.
      changed.stream().filter(link -> before.byId(link).isPresent()).forEach(links::add);
      links.addAll(diff.linksNearChange());
    }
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

  /**
   * Records the parts that were removed from a link as outliers, because its leases may still use
   * them.
   */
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
    // Relay links are recorded only for a link with a subnet id.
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
    // A lease that only its interface-id placed on this link can move even if nothing was revoked:
    // the interface-id stops deciding as soon as the lease matches another link.
    if (isRevoked || (search.anyInterfaceId() && hasInterfaceIds(link))) {
      // Leases without a link match none of the unchanged links, so their outliers need no search.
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
    // An interface-id decides alone only if neither the subnet id nor a pool selects a link.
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
    // A removed range may have hidden a shorter one, or tied with an equal one.
    fallbacks.add(new Search(LinkDiff.ANY_LINK, diff.removedParts(), false, false));
    LinkPartIndex index = LinkPartIndex.near(after, fallbacks, range -> !diff.isShared(range));
    fallbacks.forEach(search -> index.report(search, waiting));
  }

  /**
   * Removes the outdated {@code RelayLinks} records. Queries by the affected relays must wait until
   * the scan has rebuilt them.
   */
  private void rebuildRelayLinks() {
    if (rebuilt.isEmpty()) {
      return;
    }
    List<LinkPart> relays = new ArrayList<>();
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
          .forEach(range -> relays.add(new LinkPart.Range(Topology.of(range), false)));
    }
    waiting.add(LinkResolver.NO_LINK);
    waiting.addAll(LinkPartIndex.linksMatching(after, relays));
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
}
