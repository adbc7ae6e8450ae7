package bindery.kea.ha.reconcile;

import bindery.base.HeldSweepAdvice;
import bindery.base.Scheduler;
import bindery.kea.ha.reconcile.KeaReconciler.Outcome;
import bindery.kea.ha.state.HaMetrics;
import bindery.v1.JobStatus;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports when the last reconciliation ended and how many leases it corrected: in the log, in the
 * metrics and as text for the status page.
 *
 * <p>The cluster counts the leases to remove only after the reconciliation has ended. A background
 * thread waits for that count, so that heartbeats continue. Thread-safe.
 */
public final class ReconciliationReporter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReconciliationReporter.class);

  private final HaMetrics metrics;
  private final SweepReader sweeps;
  private final Scheduler scheduler;

  @GuardedBy("this") private String text = "last reconciliation: none since the feeder started\n";

  @GuardedBy("this") private @Nullable Thread sweepThread;

  /** Waits for the cluster to count the sweep of the resync that has just ended. */
  public interface SweepReader {
    /** Returns the counted job; empty if the count is not available. */
    Optional<JobStatus> await() throws InterruptedException;
  }

  private record Result(Outcome outcome, Instant ended, long updated) {
    String format(String removed) {
      return "last reconciliation: "
          + outcome.description()
          + "\nended: "
          + ended.truncatedTo(ChronoUnit.SECONDS)
          + "\nleases added or changed: "
          + updated
          + "\nleases removed: "
          + removed
          + "\n";
    }
  }

  public ReconciliationReporter(HaMetrics metrics, SweepReader sweeps, Scheduler scheduler) {
    this.metrics = metrics;
    this.sweeps = sweeps;
    this.scheduler = scheduler;
  }

  /**
   * Reports a reconciliation that has just ended.
   *
   * @param updated the number of leases that the cluster lacked or had in an older state
   */
  public synchronized void report(Outcome outcome, long updated) {
    stopWaiting(); // a new sweep replaces the previous one
    Result result = new Result(outcome, scheduler.instant(), updated);
    metrics.recordReconciliation(
        outcome.name().toLowerCase(Locale.ROOT), outcome == Outcome.WHOLE, result.ended(), updated);
    if (outcome != Outcome.WHOLE) {
      metrics.recordRemoved(0);
      publish(result, "0", "");
      return;
    }
    text = result.format("being counted");
    Thread thread = scheduler.newThread("kea-sweep-count", () -> awaitSweep(result));
    sweepThread = thread;
    thread.start();
  }

  private void awaitSweep(Result result) {
    try {
      onSweep(result, sweeps.await());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void onSweep(Result result, Optional<JobStatus> sweep) {
    if (!Thread.currentThread().equals(sweepThread)) {
      return;
    }
    if (sweep.isEmpty()) {
      publish(result, "unknown", " (the cluster's count could not be read)");
    } else if (sweep.get().getKind() == JobStatus.Kind.SWEEP_HELD) {
      metrics.recordRemoved(0);
      publish(
          result,
          "0",
          " ("
              + sweep.get().getGoing()
              + " on hold. "
              + HeldSweepAdvice.forSource(sweep.get().getSource(), sweep.get().getWithinLimits())
              + ")");
    } else {
      metrics.recordRemoved(sweep.get().getGoing());
      publish(result, String.valueOf(sweep.get().getGoing()), "");
    }
  }

  @GuardedBy("this") private void publish(Result result, String removed, String remark) {
    text = result.format(removed + remark);
    LOG.info(
        "event=kea_corrected updated={} removed={} leases that the reconciliation added or changed,"
            + " and that it removed{}",
        result.updated(),
        removed,
        remark);
  }

  /** Returns lines that describe the last reconciliation. */
  public synchronized String text() {
    return text;
  }

  @GuardedBy("this") private void stopWaiting() {
    if (sweepThread != null) {
      sweepThread.interrupt();
      sweepThread = null;
    }
  }

  @Override
  public synchronized void close() {
    stopWaiting();
  }
}
