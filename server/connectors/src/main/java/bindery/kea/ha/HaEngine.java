package bindery.kea.ha;

import bindery.apiclient.StatusReader;
import bindery.feeder.CoverageSupport;
import bindery.feeder.HeartbeatInterval;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Assembles the parts of the HA connector that decide what to feed. They reach Kea, the cluster and
 * the clocks only through interfaces, so {@link HaConnector} and the simulation run the same code.
 */
record HaEngine(HaCommandHandler commands, HaMaintenanceLoop loop, LeaseTrackers trackers) {

  /**
   * Creates the parts without starting the loop.
   *
   * @param onReconciled receives each reconciliation's outcome, and how many leases it updated
   * @param isReady whether reconciliations may start
   */
  static HaEngine create(
      HaOptions options,
      TrackingLimits limits,
      HaContext context,
      List<? extends KeaServer> servers,
      ClusterFeed feed,
      StatusReader cluster,
      ObjLongConsumer<KeaReconciler.Outcome> onReconciled,
      BooleanSupplier isReady) {
    Scheduler scheduler = context.scheduler();
    HaMetrics metrics = context.metrics();
    GapTracker gaps = context.gaps();
    KeaClock clock = context.keaClock();
    LeaseTrackers trackers =
        LeaseTrackers.open(options, limits, gaps, metrics, scheduler::nanoTime);
    KeaServerMonitor monitor =
        new KeaServerMonitor(
            new KeaServerPoller(servers, trackers.unsyncedServers(), scheduler),
            gaps,
            metrics,
            clock,
            scheduler);
    return new HaEngine(
        new HaCommandHandler(
            feed,
            context.commitWait(),
            context.arrivalDelay(),
            trackers,
            gaps,
            metrics,
            options.feeder(),
            scheduler),
        new HaMaintenanceLoop(
            monitor,
            new HeartbeatSender(
                feed, gaps, trackers.unreported(), new HeartbeatInterval(cluster), scheduler),
            new CoverageSender(
                feed,
                gaps,
                trackers.unreported(),
                context.arrivalDelay(),
                new CoverageSupport(cluster),
                clock,
                scheduler),
            new LeaseRechecker(trackers, feed, gaps, metrics, clock),
            new KeaReconciler(
                feed,
                options.pageLeases(),
                limits.ended(),
                clock,
                monitor,
                onReconciled,
                trackers,
                scheduler),
            gaps,
            feed,
            options.reconcileEvery(),
            isReady,
            scheduler),
        trackers);
  }
}
