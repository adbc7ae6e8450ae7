package bindery.lookup;

import bindery.base.Plural;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.store.StoreView;
import bindery.store.row.IndexedField;
import bindery.v1.LookupSummary;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Warns that a subscriber may be online although a search by line or relay has found no live lease,
 * because some leases have no relay data.
 */
record MissingRelayDataWarning(LookupContext context, BindingCounter counter) {
  // Counting more of them would make a search slower than one that finds its lease.
  private static final int COUNT_MAX = 100;

  /**
   * Adds the warning if it applies. The caller must hold no scan permit.
   *
   * @param mayScan true if the caller may wait for a scan, where the store has no search index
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
    long lacking;
    boolean isLowerBound;
    try {
      lacking = search.isIndexed() ? countInIndex(summary, pacer) : countInScan(mayScan, pacer);
      isLowerBound = search.isIndexed() && lacking == COUNT_MAX;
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
    if (lacking > 0) {
      summary.addRelayDataWarnings(
          (isLowerBound ? "at least " : "")
              + Plural.of(lacking, "live lease lacks", "live leases lack")
              + " relay data, which a search by line or relay needs, so the subscriber may be"
              + " online; search by "
              + search.otherIdentifiers());
    }
  }

  private long countInIndex(LookupSummary.Builder summary, ScanPacer pacer) {
    long now = DhcpTime.ofUnixSeconds(summary.getTime());
    long nowMillis = TimeUnit.SECONDS.toMillis(summary.getTime());
    AtomicLong live = new AtomicLong();
    try (StoreView view = context.views().get()) {
      view.setReadTime(nowMillis, nowMillis);
      view.search(pacer::onRow)
          .byTerm(
              IndexedField.NO_RELAY_DATA.term(Bytes.EMPTY),
              (binding, lease) ->
                  !binding.relayData().isEmpty()
                      || lease.stored().validEnd() <= now
                      || live.incrementAndGet() < COUNT_MAX);
    }
    return live.get();
  }

  private long countInScan(boolean mayScan, ScanPacer pacer) {
    CensusCache.Count count = mayScan ? counter.recent(pacer) : counter.quick(pacer);
    return count.census().leasesWithoutRelayData();
  }
}
