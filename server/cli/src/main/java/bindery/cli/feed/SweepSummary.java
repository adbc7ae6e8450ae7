package bindery.cli.feed;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.Plural;
import bindery.v1.JobStatus;
import bindery.v1.StatusResponse;
import java.time.Duration;
import java.util.Optional;

/**
 * Waits briefly for the cluster to count the leases that a full resync will remove, and describes
 * the result in a sentence.
 */
final class SweepSummary {
  static final String UNKNOWN =
      "Resync finished. Any leases that were not in the input are being removed; bindery source"
          + " list shows the progress.";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 100;

  private final AdminClient admin;
  private final String source;

  SweepSummary(ServerList servers, String source) {
    admin = new AdminClient(servers, TIMEOUT);
    this.source = source;
  }

  /**
   * Returns the summary of the source's latest resync.
   *
   * @param revision the revision at which the resync ended
   */
  String await(long revision) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    try {
      while (System.nanoTime() - deadline < 0) {
        StatusResponse status = admin.status();
        Optional<JobStatus> sweep =
            status.getJobsList().stream().filter(job -> job.getSource().equals(source)).findFirst();
        boolean isCaughtUp = status.getRevision() >= revision;
        if (isCaughtUp && sweep.isEmpty()) {
          return UNKNOWN; // the sweep finished before we saw it
        }
        if (isCaughtUp && sweep.get().getKind() != JobStatus.Kind.SWEEP_COUNTING) {
          return format(sweep.get());
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (ApiException e) {
      return UNKNOWN; // the feed succeeded; only the count is missing
    }
    return UNKNOWN;
  }

  private String format(JobStatus sweep) {
    long toRemove = sweep.getGoing();
    if (sweep.getKind() == JobStatus.Kind.SWEEP_HELD) {
      return "Resync finished, but it would remove "
          + toRemove
          + " of "
          + Plural.of(sweep.getLive(), "lease")
          + ", more than sweep-limit allows. No lease is removed until you run: bindery source"
          + " accept-sweep "
          + source;
    }
    return toRemove == 0
        ? "Resync finished. No lease was removed."
        : "Resync finished. Removing " + Plural.of(toRemove, "lease") + " not found in the input.";
  }
}
