package bindery.feeder.tail;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.base.Plural;
import bindery.feeder.FeedTracker;
import bindery.feeder.ProgressEstimate;
import bindery.v1.StatusResponse;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the progress of a lease file tailer: a status line every minute if it changed, the time
 * left of a long resync, a warning while the cluster acknowledges nothing, and a notice on
 * recovery. Not thread-safe.
 */
final class TailerProgressReporter {
  private static final Logger LOG = LoggerFactory.getLogger(TailerProgressReporter.class);

  static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final Duration STALL_TIME = Duration.ofSeconds(10);
  private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);
  private static final Duration WARN_INTERVAL = Duration.ofMinutes(10);

  private final FeedTracker tracker;
  private final TailerState state;
  private final AdminClient cluster;
  private final Consumer<String> reporter;
  private final LongSupplier nanoClock;
  private String lastReport = "";
  private long reportedNanos;
  private boolean isStalled;
  private boolean hasReportedPreparing;
  private long diagnosedNanos;
  private long estimatedResync; // the number of the resync that the estimate is for
  private ProgressEstimate estimate = new ProgressEstimate(0);
  private long estimatedNanos;

  TailerProgressReporter(
      FeedTracker tracker,
      TailerState state,
      AdminClient cluster,
      Consumer<String> reporter,
      LongSupplier nanoClock) {
    this.tracker = tracker;
    this.state = state;
    this.cluster = cluster;
    this.reporter = reporter;
    this.nanoClock = nanoClock;
    reportedNanos = nanoClock.getAsLong();
    diagnosedNanos = reportedNanos;
  }

  /** Reports whatever is due. During a stall, queries the cluster for the cause. */
  void check() throws InterruptedException {
    long now = nanoClock.getAsLong();
    long seconds = Math.max(tracker.waitingSeconds(), state.waitingSeconds());
    if (seconds < STALL_TIME.toSeconds()) {
      if (isStalled) {
        LOG.info("event=feed_goes_on the cluster acknowledges lease updates again");
      }
      isStalled = false;
    } else if (now - diagnosedNanos >= (isStalled ? WARN_INTERVAL : STALL_TIME).toNanos()) {
      diagnosedNanos = now;
      diagnoseWait(seconds);
    }
    reportResync(now);
    if (now - reportedNanos >= REPORT_INTERVAL.toNanos()) {
      reportedNanos = now;
      String report = statusLine();
      if (!report.equals(lastReport)) {
        lastReport = report;
        reporter.accept(report);
      }
    }
  }

  private void reportResync(long now) {
    TailerState.ResyncStart start = state.resync();
    if (start == null) {
      return;
    }
    if (estimatedResync != state.resyncs()) {
      estimatedResync = state.resyncs();
      estimate = new ProgressEstimate(now);
      estimatedNanos = now;
    } else if (now - estimatedNanos >= ProgressEstimate.LOG_INTERVAL.toNanos() && !isStalled) {
      estimatedNanos = now;
      long lines = tracker.counts().read() - start.linesBefore();
      reporter.accept("resync progress: " + estimate.update(now, lines, state.resyncShare()));
    }
  }

  String statusLine() {
    return tracker.counts().summary()
        + ", behind by "
        + Plural.of(state.unreadBytes(), "byte")
        + ", gaps "
        + state.gaps()
        + ", resyncs "
        + state.resyncs();
  }

  private void diagnoseWait(long seconds) throws InterruptedException {
    boolean isPreparing = state.isPreparing();
    String reason;
    try {
      StatusResponse status = cluster.status();
      if (isPreparing && !status.getLeader().isEmpty()) {
        reportPreparing();
        return;
      }
      reason =
          "node "
              + status.getNode()
              + " is reachable and reports "
              + (status.getLeader().isEmpty() ? "no leader" : "leader " + status.getLeader());
    } catch (ApiException e) {
      reason = String.valueOf(e.getMessage());
    }
    isStalled = true;
    LOG.warn(
        "event=feed_waits no acknowledgement from the cluster for {} s; waiting, and"
            + " pausing reads of the lease file when the send buffer is full ({}); run"
            + " bindery health",
        seconds,
        reason);
  }

  private void reportPreparing() {
    if (!hasReportedPreparing) {
      hasReportedPreparing = true;
      reporter.accept(
          "feeding starts once the DHCP server's configuration is read and its links are imported");
    }
  }
}
