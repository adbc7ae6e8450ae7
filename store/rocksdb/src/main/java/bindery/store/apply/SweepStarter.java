package bindery.store.apply;

import bindery.log.v1.FeederOrBuilder;
import bindery.log.v1.Job;
import bindery.log.v1.SourceOrBuilder;
import bindery.log.v1.Sweep;
import bindery.store.model.ClusterTime;
import bindery.store.model.LevelRules;
import bindery.store.source.PendingJobs;
import bindery.store.source.SweepHolds;
import java.util.function.Predicate;

/** Adds the sweep of a complete resync to the jobs, and removes the sweeps that it replaces. */
record SweepStarter(PendingJobs jobs, LevelRules rules, ClusterTime time) {
  /** Starts the sweep. It skips its count if the resync is known to have omitted nothing. */
  void start(SourceOrBuilder source, FeederOrBuilder feeder, boolean omitsNothing) {
    Sweep.Builder sweep =
        Sweep.newBuilder()
            .setSource(source.getName())
            .setSourceId(source.getId())
            .setGeneration(feeder.getSyncGeneration())
            .setPhase(omitsNothing ? Sweep.Phase.SWEEPING : Sweep.Phase.COUNTING)
            .setIsEmpty(rules.storesMarks())
            .setAwaitsRepair(feeder.getAwaitsRepair());
    Predicate<Job> isOfSource =
        job -> job.hasSweep() && job.getSweep().getSourceId() == source.getId();
    // A second resync can end before the sweep of a takeover has put its leases on hold.
    sweep.setFollowsTakeover(
        feeder.getTakeoverGeneration() != 0
            || jobs.find(isOfSource.and(SweepHolds::isCountingAfterTakeover)).isPresent());
    if (rules.doubtsLeasesOnHold()) {
      sweep.setResyncEnded(time.unixSeconds());
      // This sweep replaces an approved one, whose remaining leases must stay in doubt.
      jobs.find(isOfSource.and(job -> job.getSweep().getIsApproved()))
          .ifPresent(
              job -> sweep.setIsApproved(true).setResyncEnded(job.getSweep().getResyncEnded()));
    }
    jobs.removeIf(isOfSource.and(job -> omitsNothing || !outlastsResync(job, feeder)));
    var unused = jobs.add(Job.newBuilder().setSweep(sweep));
  }

  private boolean outlastsResync(Job job, FeederOrBuilder feeder) {
    boolean isRepaired =
        job.getSweep().getAwaitsRepair() && feeder.hasCoverage() && !feeder.getAwaitsRepair();
    return rules.keepsHolds() && SweepHolds.isHold(job) && !isRepaired;
  }
}
