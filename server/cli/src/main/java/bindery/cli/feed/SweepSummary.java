package bindery.cli.feed;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ServerList;
import bindery.base.HeldSweepAdvice;
import bindery.base.Plural;
import bindery.base.Scheduler;
import bindery.feeder.SweepCount;
import bindery.v1.JobStatus;
import java.time.Duration;

/** Waits briefly for the count of leases that a full resync removes, and describes it. */
final class SweepSummary {
  static final String UNKNOWN =
      "Resync finished. Any leases that were not in the input are being removed; bindery source"
          + " list shows the progress.";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final AdminClient admin;
  private final String source;

  SweepSummary(ServerList servers, String source) {
    admin = new AdminClient(servers, TIMEOUT);
    this.source = source;
  }

  /** Returns the summary of the resync that ended at this revision. */
  String await(long revision) throws InterruptedException {
    return SweepCount.await(admin, source, revision, TIMEOUT, Scheduler.system())
        .map(this::format)
        .orElse(UNKNOWN);
  }

  private String format(JobStatus sweep) {
    long toRemove = sweep.getGoing();
    if (sweep.getKind() == JobStatus.Kind.SWEEP_HELD) {
      return String.format(
          "Resync finished, but it would remove %s of %s. They are on hold. %s",
          toRemove,
          Plural.of(sweep.getLive(), "lease"),
          HeldSweepAdvice.forSource(source, sweep.getWithinLimits()));
    }
    return toRemove == 0
        ? "Resync finished. No lease was removed."
        : "Resync finished. Removing " + Plural.of(toRemove, "lease") + " not found in the input.";
  }
}
