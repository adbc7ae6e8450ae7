package bindery.lookup;

import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.store.StoreView;
import bindery.store.row.IndexedField;
import bindery.store.scan.BindingDetails;
import bindery.store.scan.BindingDetails.LeaseDetails;
import bindery.store.scan.BindingSearch;
import bindery.util.Plural;
import bindery.v1.LookupSummary;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Warns that a subscriber may be online although a search by line or relay has found no live lease,
 * because some leases have no relay data.
 */
record MissingRelayDataWarning(LookupContext context, BindingCounter counter) {
  // Counting more of them would make a search slower than one that finds its lease.
  private static final int COUNT_MAX = 100;
  // A silent source keeps its expired leases. The cached count of a scan gets past those.
  private static final int LEASES_READ_MAX = 1_000;

  private record Count(long leases, boolean isLowerBound) {}

  /**
   * Adds the warning if it applies. The caller must hold no scan permit.
   *
   * @param mayScan true if the caller may wait for a scan, if the index does not give the count
   */
  void addTo(
      LookupSummary.Builder summary,
      LeaseSearch search,
      SearchMatches matches,
      boolean mayScan,
      ScanPacer pacer) {
    if (!matches.dependsOnRelayData()
        || matches.hasLiveLease(DhcpTime.ofUnixSeconds(summary.getTime()))) {
      return;
    }
    Count lacking;
    try {
      lacking =
          (search.isIndexed() ? countInIndex(summary, pacer) : Optional.<Count>empty())
              .orElseGet(() -> countInScan(mayScan, pacer));
    } catch (LookupException e) {
      if (e.kind() == LookupException.Kind.CANCELLED) {
        throw e;
      }
      // The search has finished and can have taken minutes, so the caller still gets its result.
      summary.addRelayDataWarnings(
          "live leases may lack relay data, so the subscriber may be online; cannot count them: "
              + e.getMessage());
      return;
    }
    if (lacking.leases() > 0) {
      summary.addRelayDataWarnings(
          (lacking.isLowerBound() ? "at least " : "")
              + Plural.of(lacking.leases(), "live lease lacks", "live leases lack")
              + " relay data, which a search by line or relay needs, so the subscriber may be"
              + " online; search by "
              + search.otherIdentifiers());
    }
  }

  /** Returns empty if the index begins with too many expired leases. */
  private Optional<Count> countInIndex(LookupSummary.Builder summary, ScanPacer pacer) {
    long nowMillis = TimeUnit.SECONDS.toMillis(summary.getTime());
    LeaseCounter leases = new LeaseCounter(DhcpTime.ofUnixMillis(nowMillis));
    try (StoreView view = context.views().get()) {
      view.setReadTime(nowMillis, nowMillis);
      boolean isComplete =
          view.search(pacer::onRow).byTerm(IndexedField.NO_RELAY_DATA.term(Bytes.EMPTY), leases);
      return isComplete || leases.live > 0
          ? Optional.of(new Count(leases.live, !isComplete))
          : Optional.empty();
    }
  }

  private Count countInScan(boolean mayScan, ScanPacer pacer) {
    CensusCache.Count count = mayScan ? counter.recent(pacer) : counter.quick(pacer);
    return new Count(count.census().leasesWithoutRelayData(), false);
  }

  /** Counts the live leases without relay data, up to the limits. */
  private static final class LeaseCounter implements BindingSearch.Visitor {
    private final long now;
    private int read;
    private int live;

    LeaseCounter(long now) {
      this.now = now;
    }

    @Override
    public boolean visit(BindingDetails binding, LeaseDetails lease) {
      read++;
      if (binding.relayData().isEmpty() && lease.stored().validEnd() > now) {
        live++;
      }
      return live < COUNT_MAX && read < LEASES_READ_MAX;
    }
  }
}
