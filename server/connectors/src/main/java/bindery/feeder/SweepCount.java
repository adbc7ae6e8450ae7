package bindery.feeder;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.base.Scheduler;
import bindery.v1.JobStatus;
import bindery.v1.StatusResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads how many leases the sweep after a resync removes. The leader pauses for about a second
 * after it has counted them, and the count is deleted with the job.
 */
public final class SweepCount {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private SweepCount() {}

  /**
   * Waits until the cluster has counted the source's sweep, and returns that job. If it removes
   * nothing while an earlier sweep is on hold, returns the earlier one.
   *
   * @param revision the revision at which the resync ended, or a later one
   * @return empty on timeout, if no node responds, or if the sweep has already finished
   */
  public static Optional<JobStatus> await(
      AdminClient admin, String source, long revision, Duration timeout, Scheduler scheduler)
      throws InterruptedException {
    long deadline = scheduler.nanoTime() + timeout.toNanos();
    try {
      while (scheduler.nanoTime() - deadline < 0) {
        StatusResponse status = admin.status();
        Optional<JobStatus> sweep =
            status.getJobsList().stream()
                .filter(job -> job.getSource().equals(source))
                .reduce((hold, later) -> removesNothing(later) ? hold : later);
        if (status.getRevision() >= revision
            && (sweep.isEmpty() || sweep.get().getKind() != JobStatus.Kind.SWEEP_COUNTING)) {
          return sweep;
        }
        scheduler.sleep(POLL_INTERVAL);
      }
    } catch (ApiException e) {
      return Optional.empty(); // the resync succeeded; only the count is missing
    }
    return Optional.empty();
  }

  private static boolean removesNothing(JobStatus sweep) {
    return sweep.getKind() == JobStatus.Kind.SWEEPING && sweep.getGoing() == 0;
  }
}
