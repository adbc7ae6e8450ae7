package bindery.store.apply.job;

import bindery.log.v1.Job;
import bindery.log.v1.Removal;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.log.v1.Step;
import bindery.log.v1.StepResult;
import bindery.log.v1.Sweep;
import bindery.log.v1.SweepOrBuilder;
import bindery.model.LeaseKey;
import bindery.store.apply.clock.ClockGuard;
import bindery.store.apply.lease.LeaseRehomer;
import bindery.store.apply.lease.LinkResolver;
import bindery.store.apply.lease.Overlay;
import bindery.store.apply.source.FeederSessions;
import bindery.store.apply.source.PendingJobs;
import bindery.store.apply.source.SyncMarks;
import bindery.store.model.ClusterTime;
import bindery.store.model.StoreException;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreSettings;
import bindery.store.row.HoldingSource;
import bindery.store.row.LeaseRecord;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one step of a background job: visits a bounded number of rows from the job's cursor and
 * saves the new cursor. All job state is in the store, so any leader can resume a job.
 */
public final class JobStepRunner {
  /** The job id of the purge, which is not stored in the job list. */
  public static final long PURGE = 0;

  private final RowReader reader;
  private final Overlay overlay;
  private final PendingJobs jobs;
  private final LinkResolver links;
  private final List<Source> sources;
  private final Settings settings;
  private final JobLimits jobLimits;
  private final long now;
  private final SyncMarks marks;
  private boolean hasFinishedRemoval;
  private @Nullable Source sweptSource;

  /**
   * Creates the runner for one entry at cluster time {@code now}, in seconds since 2000. {@code
   * links} has this entry's topology; both it and {@code sources} cover every source.
   */
  JobStepRunner(
      RowReader reader,
      Overlay overlay,
      PendingJobs jobs,
      LinkResolver links,
      List<Source> sources,
      Settings settings,
      JobLimits jobLimits,
      long now) {
    this.reader = reader;
    this.overlay = overlay;
    this.jobs = jobs;
    this.links = links;
    this.sources = sources;
    this.settings = settings;
    this.jobLimits = jobLimits;
    this.now = now;
    marks = new SyncMarks(reader);
  }

  /** Runs the requested step, or does nothing if its cursor is not the job's current one. */
  StepResult runStep(Step request) {
    if (request.getJob() == PURGE) {
      long trusted = ClockGuard.withoutJump(reader, ClusterTime.ofSecond(now)).second();
      return new RetentionPurge(reader, overlay, sources, settings, jobLimits, trusted).step();
    }
    return jobs.find(
            job -> job.getId() == request.getJob() && job.getCursor().equals(request.getCursor()))
        .map(this::runStep)
        .orElse(StepResult.getDefaultInstance());
  }

  StepResult runStep(Job job) {
    return switch (job.getKindCase()) {
      case REHOME -> rehome(job);
      case SWEEP -> sweep(job);
      case REMOVAL -> removeSource(job);
      case KIND_NOT_SET ->
          throw new StoreException("background job " + job.getId() + " has an unknown type");
    };
  }

  boolean hasFinishedRemoval() {
    return hasFinishedRemoval;
  }

  private JobScan scanLeases(
      Job job, Predicate<LeaseKey> needsVisit, JobScan.LeaseVisitor visitor) {
    int source = job.hasSweep() ? job.getSweep().getSourceId() : job.getRemoval().getSourceId();
    return JobScan.scanLeases(
        reader, overlay, job.getCursor(), jobLimits, source, needsVisit, visitor);
  }

  private StepResult saveProgress(Job.Builder job, JobScan scan) {
    job.setCursor(scan.cursor())
        .setVisited(job.getVisited() + scan.visited())
        .setChanged(job.getChanged() + scan.changed());
    jobs.update(job.build());
    return result(scan, false);
  }

  private StepResult finish(Job job, JobScan scan) {
    jobs.removeIf(other -> other.getId() == job.getId());
    return result(scan, true);
  }

  private static StepResult result(JobScan scan, boolean done) {
    return StepResult.newBuilder()
        .setTaken(true)
        .setVisited(scan.visited())
        .setChanged(scan.changed())
        .setDone(done)
        .build();
  }

  private StepResult rehome(Job job) {
    LeaseRehomer rehomer = new LeaseRehomer(reader, overlay, links, job.getRehome(), now);
    JobScan scan =
        JobScan.scanBindings(reader, overlay, job.getCursor(), jobLimits, rehomer::rehomeBinding);
    return scan.isComplete() ? finish(job, scan) : saveProgress(job.toBuilder(), scan);
  }

  private StepResult sweep(Job job) {
    return switch (job.getSweep().getPhase()) {
      case COUNTING -> countStep(job);
      case SWEEPING -> removeUnmarked(job);
      case HELD, UNRECOGNIZED -> StepResult.newBuilder().setTaken(true).setDone(true).build();
    };
  }

  private StepResult countStep(Job job) {
    Sweep.Builder sweep = job.getSweep().toBuilder();
    JobScan scan =
        scanLeases(
            job,
            lease -> {
              boolean isMarked = isMarked(sweep, lease);
              sweep.setLive(sweep.getLive() + (isMarked ? 1 : 0));
              return !isMarked;
            },
            (holder, lease) -> {
              countLease(lease, sweep);
              return 0;
            });
    if (!scan.isComplete()) {
      return saveProgress(job.toBuilder().setSweep(sweep), scan);
    }
    boolean isMost =
        overlay.rules().holdsSweepOfMajority()
            ? 2 * sweep.getGoing() > sweep.getLive()
            : sweep.getGoing() == sweep.getLive();
    boolean tooMany =
        (isMost && sweep.getGoing() > jobLimits.fullSweepAllowance())
            || sweep.getGoing() > Math.max(jobLimits.sweepAllowance(), sweepLimit(sweep.getLive()));
    sweep.setPhase(tooMany ? Sweep.Phase.HELD : Sweep.Phase.SWEEPING);
    jobs.update(job.toBuilder().setSweep(sweep).clearCursor().clearVisited().build());
    return result(scan, tooMany);
  }

  private boolean isMarked(SweepOrBuilder sweep, LeaseKey lease) {
    return overlay.rules().storesMarks()
        && marks.generation(sweep.getSourceId(), lease) >= sweep.getGeneration();
  }

  private long sweepLimit(long live) {
    return live * StoreSettings.sweepLimitPermille(settings) / 1_000;
  }

  private void countLease(LeaseRecord lease, Sweep.Builder sweep) {
    for (HoldingSource holder : lease.holders()) {
      if (holder.source() == sweep.getSourceId()) {
        boolean isOmitted = holder.generation() < sweep.getGeneration();
        sweep.setIsEmpty(sweep.getIsEmpty() && !isOmitted);
        if (overlay.clocks().mayBeInUse(lease, now, overlay.rules())) {
          sweep.setLive(sweep.getLive() + 1).setGoing(sweep.getGoing() + (isOmitted ? 1 : 0));
        }
      }
    }
  }

  private StepResult removeUnmarked(Job job) {
    Sweep sweep = job.getSweep();
    LeaseHolderRemover remover =
        new LeaseHolderRemover(
            overlay,
            holder ->
                holder.source() == sweep.getSourceId()
                    && holder.generation() < sweep.getGeneration(),
            new HoldingSource(sweep.getSourceId(), sweep.getGeneration()),
            now);
    JobScan scan =
        sweep.getIsEmpty()
            ? new JobScan(ByteString.EMPTY, 0, 0)
            : scanLeases(job, lease -> !isMarked(sweep, lease), remover::removeFrom);
    StepResult result = scan.isComplete() ? finish(job, scan) : saveProgress(job.toBuilder(), scan);
    for (Source source : sources) {
      if (overlay.rules().storesMarks() && source.getId() == sweep.getSourceId()) {
        if (!SyncMarks.areNeeded(source, jobs)) {
          marks.stop(source.getId());
        }
        sweptSource = scan.changed() == 0 ? null : source;
      }
    }
    return result;
  }

  /** Adds what a sweep step changes besides leases and jobs to the batch. */
  void writeTo(RowBatch batch) {
    marks.writeTo(batch);
    if (sweptSource != null) {
      FeederSessions.write(
          batch, sweptSource.toBuilder().setSweepSteps(sweptSource.getSweepSteps() + 1));
    }
  }

  private StepResult removeSource(Job job) {
    Removal removal = job.getRemoval();
    LeaseHolderRemover remover =
        new LeaseHolderRemover(
            overlay, holder -> holder.source() == removal.getSourceId(), null, now);
    JobScan scan = scanLeases(job, lease -> true, remover::removeFrom);
    hasFinishedRemoval = scan.isComplete();
    return scan.isComplete() ? finish(job, scan) : saveProgress(job.toBuilder(), scan);
  }
}
