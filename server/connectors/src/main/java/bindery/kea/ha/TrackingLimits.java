package bindery.kea.ha;

/**
 * Defines the maximum number of leases that each tracker of the HA connector keeps in memory. Each
 * tracker documents what happens on overflow.
 *
 * @param reported recently reported leases, about 100 bytes each ({@link LeaseRollbackDetector})
 * @param staleEnds ends that the cluster considered stale ({@link LeaseRollbackDetector})
 * @param ended leases ended on one server, about 100 bytes each ({@link EndedLeaseBuffer})
 * @param recentGrants leases read just after their grant ({@link RecentGrantTracker})
 * @param staleLeases leases that the cluster considers stale ({@link StaleLeaseProbe})
 * @param updated recently updated leases ({@link ReorderDetector})
 * @param rechecks leases waiting for a recheck ({@link ReorderDetector})
 * @param queued updates that are not yet committed, about 1.5 KiB each ({@link HaFeed})
 */
record TrackingLimits(
    int reported,
    int staleEnds,
    int ended,
    int recentGrants,
    int staleLeases,
    int updated,
    int rechecks,
    int queued) {
  static final TrackingLimits DEFAULT =
      new TrackingLimits(50_000, 10_000, 200_000, 50_000, 20_000, 50_000, 10_000, 65_536);
}
