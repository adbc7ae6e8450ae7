package bindery.feeder.tail;

import bindery.apiclient.ApiException;
import bindery.feeder.EntryCounter;
import bindery.feeder.FeederRuntime;
import bindery.feeder.ProgressEstimate;
import bindery.util.Plural;
import bindery.v1.StatusResponse;
import java.time.Duration;
import java.util.function.Consumer;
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

  private final FeederRuntime runtime;
  private final EntryCounter counter;
  private final TailerState state;
  private final Consumer<String> reporter;

  private String lastReport = "";
  private long reportedNanos;
  private boolean isStalled;
  private boolean hasReportedPreparing;
  private long diagnosedNanos;
  private long estimatedResync; // the number of the resync that the estimate is for
  private ProgressEstimate estimate = new ProgressEstimate(0);
  private long estimatedNanos;

  TailerProgressReporter(
      FeederRuntime runtime, EntryCounter counter, TailerState state, Consumer<String> reporter) {
    this.runtime = runtime;
    this.counter = counter;
    this.state = state;
    this.reporter = reporter;
    reportedNanos = runtime.scheduler().nanoTime();
    diagnosedNanos = reportedNanos;
  }

  /** Reports whatever is due. During a stall, queries the cluster for the cause. */
  void check() throws InterruptedException {
    long now = runtime.scheduler().nanoTime();
    long seconds =
        Math.max(runtime.items().waitingSeconds(), runtime.stopSignal().waitingSeconds());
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
    long number = runtime.coverage().resyncs().count();
    if (estimatedResync != number) {
      estimatedResync = number;
      estimate = new ProgressEstimate(now);
      estimatedNanos = now;
    } else if (now - estimatedNanos >= ProgressEstimate.LOG_INTERVAL.toNanos() && !isStalled) {
      estimatedNanos = now;
      long lines = counter.counts().read() - start.linesBefore();
      reporter.accept("resync progress: " + estimate.update(now, lines, state.resyncShare()));
    }
  }

  String statusLine() {
    return counter.counts().summary()
        + ", behind by "
        + Plural.of(state.unreadBytes(), "byte")
        + ", gaps "
        + runtime.coverage().gaps().causeCount()
        + ", resyncs "
        + runtime.coverage().resyncs().count();
  }

  private void diagnoseWait(long seconds) throws InterruptedException {
    boolean isPreparing = runtime.stopSignal().isPreparing();
    String reason;
    try {
      StatusResponse status = runtime.admin().status();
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
