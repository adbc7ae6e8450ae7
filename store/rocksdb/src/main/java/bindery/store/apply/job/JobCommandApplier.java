package bindery.store.apply.job;

import bindery.log.v1.Job;
import bindery.log.v1.Rehome;
import bindery.log.v1.Removal;
import bindery.log.v1.Source;
import bindery.log.v1.Step;
import bindery.log.v1.StepResult;
import bindery.log.v1.Sweep;
import bindery.store.apply.lease.LinkResolver;
import bindery.store.apply.lease.Overlay;
import bindery.store.apply.source.CarriedIdTracker;
import bindery.store.apply.source.FeederSessions;
import bindery.store.apply.source.PendingJobs;
import bindery.store.apply.source.SweepHolds;
import bindery.store.apply.source.SyncMarks;
import bindery.store.history.HistoryWriter;
import bindery.store.model.ClusterTime;
import bindery.store.model.LevelRules;
import bindery.store.model.Topology;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies a log entry that starts or continues a background job: re-homing, sweep, source removal
 * or purge. An entry that starts a job also runs its first step, so a small job is never visible.
 */
public final class JobCommandApplier {
  private final RowReader reader;
  private final Overlay overlay;
  private final PendingJobs jobs;
  private final JobStepRunner stepRunner;
  private long startedJobId;

  /**
   * Creates the applier for one entry.
   *
   * @param topology the links after this entry
   * @param time when the entry was proposed
   */
  public JobCommandApplier(
      RowReader reader,
      Topology topology,
      JobLimits jobLimits,
      LevelRules rules,
      ClusterTime time) {
    this.reader = reader;
    jobs = new PendingJobs(reader);
    overlay = new Overlay(reader, rules, time, new SweepHolds(jobs, new SyncMarks(reader)));
    List<Source> sources = FeederSessions.readSources(reader);
    stepRunner =
        new JobStepRunner(
            reader,
            overlay,
            jobs,
            new LinkResolver(topology, () -> sources, rules),
            sources,
            StoreSettings.read(reader),
            jobLimits,
            time.second());
  }

  /** Returns the id of the job that was started or accepted. */
  public long startedJobId() {
    return startedJobId;
  }

  public HistoryWriter history() {
    return overlay.history();
  }

  public StepResult step(Step request) {
    return stepRunner.runStep(request);
  }

  /**
   * Starts a re-homing job. A running one is restarted, because the leases it has moved may now
   * belong elsewhere.
   *
   * @param affected links that leases may leave or move to
   * @param changed links that were changed or deleted; empty if the rules changed instead
   */
  public StepResult startRehoming(Set<Integer> affected, Set<Integer> changed) {
    Set<Integer> allAffected = new TreeSet<>(affected);
    Set<Integer> allChanged = new TreeSet<>(changed);
    jobs.find(Job::hasRehome)
        .ifPresent(
            job -> {
              allAffected.addAll(job.getRehome().getLinksList());
              allChanged.addAll(job.getRehome().getChangedList());
            });
    jobs.removeIf(Job::hasRehome);
    overlay.relayLinks().clear();
    return start(
        Job.newBuilder()
            .setRehome(Rehome.newBuilder().addAllLinks(allAffected).addAllChanged(allChanged)));
  }

  public StepResult startRemoval(Source source) {
    jobs.removeIf(job -> job.hasSweep() && job.getSweep().getSourceId() == source.getId());
    return start(
        Job.newBuilder()
            .setRemoval(
                Removal.newBuilder().setSource(source.getName()).setSourceId(source.getId())));
  }

  /** Resumes the source's sweep that is on hold; returns empty if there is none. */
  public Optional<StepResult> acceptSweep(String source) {
    return jobs.find(job -> SweepHolds.isHold(job) && job.getSweep().getSource().equals(source))
        .map(
            onHold -> {
              Sweep sweep =
                  onHold.getSweep().toBuilder().setPhase(Sweep.Phase.SWEEPING).clearHold().build();
              Job job = onHold.toBuilder().setSweep(sweep).clearCursor().clearVisited().build();
              jobs.update(job);
              startedJobId = job.getId();
              return stepRunner.runStep(job);
            });
  }

  private StepResult start(Job.Builder job) {
    Job first = jobs.add(job);
    startedJobId = first.getId();
    return stepRunner.runStep(first);
  }

  public void writeTo(RowBatch batch) {
    CarriedIdTracker carried = new CarriedIdTracker(reader);
    overlay.writeTo(batch, carried);
    if (stepRunner.hasFinishedRemoval() && overlay.rules().resetsCarriedIds()) {
      carried.resetUnused(key -> overlay.binding(key).leases().isEmpty());
    }
    carried.writeTo(batch);
    jobs.writeTo(batch);
    stepRunner.writeTo(batch);
  }
}
