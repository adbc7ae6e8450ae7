package bindery.cli.feed;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ServerList;
import bindery.base.HeldSweepAdvice;
import bindery.base.Scheduler;
import bindery.feeder.FeederId;
import bindery.feeder.SweepCount;
import bindery.util.Plural;
import bindery.v1.JobStatus;
import java.time.Duration;

/** Waits briefly for the count of leases that a full resync removes, and describes it. */
final class SweepSummary {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final AdminClient admin;
  private final String source;
  private final boolean holdsOmitted;

  SweepSummary(ServerList servers, FeederId importer) {
    admin = new AdminClient(servers, TIMEOUT);
    source = importer.source();
    holdsOmitted = importer.role().getTakesOver();
  }

  /** Returns the summary of the resync that ended at this revision. */
  String await(long revision) throws InterruptedException {
    return SweepCount.await(admin, source, revision, TIMEOUT, Scheduler.system())
        .map(this::format)
        .orElse(
            "Resync finished. Any leases that were not in the input are being %s; bindery source list shows the progress."
                .formatted(holdsOmitted ? "put on hold" : "removed"));
  }

  private String format(JobStatus sweep) {
    long toRemove = sweep.getGoing();
    if (sweep.getKind() == JobStatus.Kind.SWEEP_HELD && holdsOmitted) {
      return String.format(
          "Resync finished, but the file is a copy that lacks %s of %s. They are on hold, so routers"
              + " still get them. If the copy is incomplete, import a complete one (for Kea, with"
              + " FILE.1 and FILE.2). Otherwise add --yes to future imports, and remove these leases"
              + " with: bindery source accept-sweep %s",
          toRemove, Plural.of(sweep.getLive(), "lease"), source);
    }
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
