package bindery.admin.health;

import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.log.v1.Source;
import bindery.peer.v1.NodeReport;
import bindery.raft.ReplicatedStore;
import bindery.store.StoreView;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks every second for the problems that need a search or a history, and logs the problems of
 * sources. It has its own thread, so that a slow search delays no report and no health check.
 * Thread-safe.
 */
public final class ProblemMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemMonitor.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final BackgroundRunner runner;
  private final ReplicatedStore replica;
  private final Scheduler scheduler;
  private final RepairGracePeriod gracePeriod = new RepairGracePeriod();
  private final SourceWarningLogger logger = new SourceWarningLogger();
  private final OutdatedDataDetector outdatedData = new OutdatedDataDetector();
  private final UnlinkedLeaseFinder unlinked;
  private final MissedRenewalFinder renewals;
  private volatile @Nullable RequestorDiagnostics requestors;
  private volatile NodeReport findings = NodeReport.getDefaultInstance();

  private ProblemMonitor(ReplicatedStore replica, Scheduler scheduler) {
    this.replica = replica;
    this.scheduler = scheduler;
    runner = scheduler.newRunner("problem-watch", 1, ProblemMonitor::logFailure);
    unlinked = new UnlinkedLeaseFinder(scheduler::nanoTime);
    renewals = new MissedRenewalFinder(scheduler::nanoTime);
  }

  /** Starts polling. Close the monitor before the replica. */
  public static ProblemMonitor start(ReplicatedStore replica, Scheduler scheduler) {
    ProblemMonitor monitor = new ProblemMonitor(replica, scheduler);
    monitor.runner.repeat("problem-check", POLL_INTERVAL, POLL_INTERVAL, monitor::poll);
    return monitor;
  }

  /** Starts to look for problems of requestors too. */
  public void monitor(RequestorDiagnostics diagnostics) {
    requestors = diagnostics;
  }

  /** Returns this monitor's fields of the node's report. */
  NodeReport findings() {
    return findings;
  }

  /** Returns the current source warnings, except those that a feeder may be about to repair. */
  public List<SourceWarning> sourceProblems(StoreView view) {
    FeederActivity activity = FeederActivity.of(replica);
    return problemsAmong(SourceDiagnostics.warningsFor(view, activity), view, activity);
  }

  /** Returns whether all sources are outdated; see {@link OutdatedDataDetector}. Never searches. */
  public boolean isDataOutdated(StoreView view) {
    return outdatedData.isOutdated(view, FeederActivity.of(replica));
  }

  private List<SourceWarning> problemsAmong(
      List<SourceWarning> warnings, StoreView view, FeederActivity activity) {
    Set<String> longRunning =
        view.sources().stream()
            .filter(activity::isLongRunning)
            .map(Source::getName)
            .collect(Collectors.toSet());
    long now = scheduler.nanoTime();
    return warnings.stream()
        .filter(warning -> gracePeriod.isProblem(warning, longRunning, now))
        .toList();
  }

  private void poll() {
    try (StoreView view = replica.store().view()) {
      FeederActivity activity = FeederActivity.of(replica);
      List<SourceWarning> warnings = SourceDiagnostics.warningsFor(view, activity);
      gracePeriod.update(warnings, scheduler.nanoTime());
      logger.update(problemsAmong(warnings, view, activity), scheduler.nanoTime());

      NodeReport.Builder report = NodeReport.newBuilder();
      RequestorDiagnostics diagnostics = requestors;
      if (diagnostics != null) {
        report.mergeFrom(
            diagnostics.poll(
                () -> ReplicaHealthChecks.reachableReports(replica.status()), scheduler.millis()));
      }
      // A node that replays its log passes through old states, in which links may be missing.
      boolean isReady = replica.publishedReport().getReady();
      if (isReady) {
        report.setUnlinked(unlinked.poll(view));
      }
      report.putAllMissedRenewals(renewals.poll(view, activity, isReady));
      findings = report.build();
      outdatedData.sampleIfStopped(view, activity);
    }
  }

  private static void logFailure(String summary, Throwable failure) {
    LOG.warn(
        "event=source_watch_failed {}; the periodic check for problems failed and"
            + " will be retried; report a bug if it repeats",
        summary,
        failure);
  }

  @Override
  public void close() {
    runner.close();
  }
}
