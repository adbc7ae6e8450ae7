package bindery.lookup;

import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.store.scan.BindingDetails;
import bindery.store.scan.BindingDetails.LeaseDetails;
import bindery.store.scan.BindingSearch;
import bindery.v1.ExportLeasesRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads the leases that one export selects. It skips the others before they are formatted, which is
 * most of an export's cost.
 */
final class ExportScan {
  private static final int NO_SOURCE = 0;

  private final ExportLeasesRequest request;
  private final List<SearchKey> relays;
  private final LookupSnapshot snapshot;
  private final LeaseBatcher leases;
  private final int source;
  private final Set<Integer> omittedSources = new TreeSet<>();

  /** If there are {@code relays}, a lease must match one of them. */
  ExportScan(
      ExportLeasesRequest request,
      List<SearchKey> relays,
      LookupSnapshot snapshot,
      LeaseBatcher leases) {
    this.request = request;
    this.relays = relays;
    this.snapshot = snapshot;
    this.leases = leases;
    source =
        snapshot.view().sources().stream()
            .filter(each -> each.getName().equals(request.getSource()))
            .mapToInt(Source::getId)
            .findAny()
            .orElse(NO_SOURCE);
  }

  /** Sends the leases and the last response. */
  void run(ScanPacer pacer) {
    pacer.expectRows(snapshot.view().bindingsEstimate());
    BindingSearch search = snapshot.view().search(pacer::onRow);
    if (request.getLinksCount() == 0) {
      search.all(this::visit);
    } else {
      search.onLinks(linkIds(), this::visit);
    }
    leases.addOmittedSources(snapshot.sourceNames(List.copyOf(omittedSources)));
    leases.finish(leases.summary(snapshot));
  }

  private List<Integer> linkIds() {
    return request.getLinksList().stream()
        .flatMap(name -> snapshot.view().topology().byName(name).stream())
        .map(Link::getId)
        .toList();
  }

  private boolean visit(BindingDetails binding, LeaseDetails lease) {
    if (!relays.isEmpty()
        && relays.stream().noneMatch(key -> key.matches(binding, lease.stored()))) {
      return true;
    }
    if (request.getSource().isEmpty() || lease.sources().contains(source)) {
      return leases.add(snapshot, binding, lease, bytes -> true);
    }
    if (request.getIncludeExpired() || lease.stored().validEnd() > snapshot.now()) {
      omittedSources.addAll(lease.sources());
    }
    return true;
  }
}
