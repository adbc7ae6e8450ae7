package bindery.store.migrate;

import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Job;
import bindery.log.v1.Jobs;
import bindery.log.v1.Link;
import bindery.log.v1.Sweep;
import bindery.store.apply.job.JobCommandApplier;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.ClusterTime;
import bindery.store.model.EntryLimits;
import bindery.store.model.Topology;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreSettings;
import bindery.store.row.MetaKey;
import bindery.store.source.PendingJobs;
import bindery.store.source.SweepHolds;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps the list of background jobs equal to the old cluster's, across one entry of the tail.
 *
 * <p>A logged step names a job by its id and cursor, so it runs only if both lists agree. A sweep
 * then removes each lease at the same entry as it did in the old cluster. It must not run earlier,
 * because a later entry may still have saved the lease. If a step misses its job, the job waits
 * until the node has started.
 */
final class JobAdapter {
  private final RocksDbHandle database;
  private final RowReader reader;
  private final JobLimits limits;
  private final long level;
  private final Jobs jobsBefore;
  private final Topology linksBefore;

  /** Remembers the state before an entry that the old cluster applied at this level. */
  JobAdapter(RocksDbHandle database, JobLimits limits, long level) {
    this.database = database;
    this.limits = limits;
    this.level = level;
    reader = database.reader();
    jobsBefore =
        MetaRowCodec.readMessage(reader, MetaKey.JOBS, Jobs.parser())
            .orElse(Jobs.getDefaultInstance());
    linksBefore = reader.topology();
  }

  /** Drops a step of a hold if the level did not check holds. */
  Command translate(Command command) {
    return level < 9 && steppedJob(command).filter(SweepHolds::isHold).isPresent()
        ? command.toBuilder().setBarrier(Barrier.getDefaultInstance()).build()
        : command;
  }

  /** Corrects the jobs after today's rules have applied the entry. */
  void adapt(Command command, ClusterTime time) {
    if (level >= 9) {
      return;
    }
    if (command.hasPutLink() || command.hasDeleteLink() || command.hasChangeLinks()) {
      rehomeAllLeases(time);
      return;
    }
    PendingJobs jobs = new PendingJobs(reader);
    List<Job> all = jobs.all();
    // A hold ended with the source's next complete resync.
    jobs.removeIf(job -> SweepHolds.isHold(job) && hasLaterSweep(job, all));
    if (level < 8) {
      steppedJob(command)
          .filter(before -> !SweepHolds.isHold(before))
          .flatMap(before -> jobs.find(job -> job.getId() == before.getId()))
          .filter(job -> SweepHolds.isHold(job) && !neededApproval(job.getSweep()))
          .ifPresent(hold -> jobs.update(sweeping(hold)));
    }
    RowBatch batch = database.newBatch();
    jobs.writeTo(batch);
    database.write(batch);
  }

  private Optional<Job> steppedJob(Command command) {
    return jobsBefore.getJobsList().stream()
        .filter(job -> command.hasStep() && job.getId() == command.getStep().getJob())
        .findAny();
  }

  private static boolean hasLaterSweep(Job hold, List<Job> all) {
    return all.stream()
        .filter(job -> job.hasSweep() && job.getId() > hold.getId())
        .anyMatch(job -> job.getSweep().getSourceId() == hold.getSweep().getSourceId());
  }

  // Today a sweep of most leases needs approval. Then only a sweep of all leases did.
  private boolean neededApproval(Sweep sweep) {
    JobLimits then =
        sweep.getGoing() == sweep.getLive()
            ? limits
            : new JobLimits(
                limits.reads(), limits.writes(), limits.sweepAllowance(), Integer.MAX_VALUE);
    return then.isExceededBy(sweep.getGoing(), sweep.getLive(), StoreSettings.read(reader));
  }

  private static Job sweeping(Job hold) {
    return hold.toBuilder()
        .setSweep(hold.getSweep().toBuilder().setPhase(Sweep.Phase.SWEEPING))
        .build();
  }

  // Each change of a link started one job over all leases. Today's job scans only some links, and
  // selects them by their outliers, which the old store lacks.
  private void rehomeAllLeases(ClusterTime time) {
    Topology links = reader.topology();
    Set<Integer> all =
        Stream.concat(linksBefore.links().stream(), links.links().stream())
            .map(Link::getId)
            .collect(Collectors.toSet());
    Set<Integer> changed =
        all.stream()
            .filter(id -> !content(linksBefore, id).equals(content(links, id)))
            .collect(Collectors.toSet());
    if (!changed.isEmpty()) {
      RowBatch batch = database.newBatch();
      batch.put(MetaKey.JOBS, jobsBefore);
      database.writeAndClear(batch);
      JobCommandApplier jobs =
          new JobCommandApplier(reader, links, limits, EntryLimits.STANDARD, time);
      var unused = jobs.startFullRehoming(all, changed);
      jobs.writeTo(batch);
      database.write(batch);
    }
  }

  private static Optional<Link> content(Topology links, int id) {
    return links.byId(id).map(link -> link.toBuilder().clearVersion().build());
  }
}
