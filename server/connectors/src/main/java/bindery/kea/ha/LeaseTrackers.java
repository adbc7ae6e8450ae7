package bindery.kea.ha;

import java.util.function.LongSupplier;

/**
 * Bundles the trackers in which the HA connector keeps lease state between reconciliations. Each
 * tracker documents its own threading rules.
 */
record LeaseTrackers(
    ReorderDetector reorderDetector,
    LeaseRollbackDetector rollbackDetector,
    UnreportedLeaseDetector unreported,
    UnsyncedServerTracker unsyncedServers,
    StaleLeaseProbe staleProbe,
    RecentGrantTracker recentGrants)
    implements AutoCloseable {
  /** Creates the trackers and loads their files from the state directory. */
  static LeaseTrackers open(
      HaOptions options,
      TrackingLimits limits,
      GapTracker gaps,
      HaMetrics metrics,
      LongSupplier nanoClock) {
    return new LeaseTrackers(
        new ReorderDetector(limits, nanoClock, gaps),
        new LeaseRollbackDetector(options.stateDirectory(), limits, nanoClock),
        new UnreportedLeaseDetector(nanoClock, options.reconcileEvery(), metrics),
        new UnsyncedServerTracker(options.stateDirectory()),
        new StaleLeaseProbe(options.stateDirectory(), limits.staleLeases()),
        new RecentGrantTracker(limits.recentGrants()));
  }

  @Override
  public void close() {
    rollbackDetector.close();
  }
}
