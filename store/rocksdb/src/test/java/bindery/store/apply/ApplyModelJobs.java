package bindery.store.apply;

import bindery.log.v1.LinkResult;
import bindery.log.v1.SourceResult;
import bindery.log.v1.Step;
import bindery.log.v1.StepResult;
import bindery.log.v1.Sweep;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.apply.ApplyModelState.ModelLease;
import bindery.store.apply.job.JobLimits;
import bindery.store.row.BindingKey;
import bindery.store.row.Keys;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Models the store's background jobs (re-homing, sweep, source removal and purge) on an {@link
 * ApplyModel}, stepping through bindings or leases in key order.
 */
final class ApplyModelJobs {
  /** The share of a source's live leases that one sweep may end, in thousandths. */
  static final int SWEEP_PERMILLE = 300;

  private static final long REMOVED = Long.MAX_VALUE;

  private final ApplyModel model;
  private final ApplyModelRehoming rehoming;
  private final JobLimits limits;
  private final List<ModelJob> jobs = new ArrayList<>();
  private final Set<LeaseKey> keptForSilent = new TreeSet<>();
  private long lastId;

  /**
   * A job without a source re-homes; one with the generation {@link #REMOVED} removes its source.
   */
  private static final class ModelJob {
    final long id;
    final String source;
    final long generation;
    final Set<Integer> changed = new TreeSet<>();
    Sweep.Phase phase = Sweep.Phase.COUNTING;
    long live;
    long toRemove;
    byte[] cursor = new byte[0];

    ModelJob(long id, String source, long generation) {
      this.id = id;
      this.source = source;
      this.generation = generation;
    }
  }

  ApplyModelJobs(ApplyModel model, JobLimits limits) {
    this.model = model;
    rehoming = new ApplyModelRehoming(model);
    this.limits = limits;
  }

  /** Returns the next step of a job, or a step for a nonexistent job if none is pending. */
  Step nextStep(int number) {
    if (jobs.isEmpty()) {
      return Step.newBuilder().setJob(lastId + 1).build();
    }
    ModelJob job = jobs.get(Math.floorMod(number, jobs.size()));
    return Step.newBuilder().setJob(job.id).setCursor(ByteString.copyFrom(job.cursor)).build();
  }

  /** Returns the changed links of the pending re-homing job. */
  Set<Integer> changed() {
    return jobs.stream()
        .filter(job -> job.source.isEmpty())
        .findFirst()
        .map(job -> job.changed)
        .orElse(Set.of());
  }

  boolean isRehoming() {
    return jobs.stream().anyMatch(job -> job.source.isEmpty());
  }

  /** Re-homes all leases of the client, as the pending job would. */
  void rehomeClient(Duid client, long now) {
    rehoming.rehomeClient(client, changed(), now);
  }

  void sweep(String source, long generation) {
    jobs.removeIf(job -> job.source.equals(source));
    jobs.add(new ModelJob(++lastId, source, generation));
  }

  SourceResult remove(String source, long now) {
    jobs.removeIf(job -> job.source.equals(source));
    ModelJob job = new ModelJob(++lastId, source, REMOVED);
    job.phase = Sweep.Phase.SWEEPING;
    jobs.add(job);
    return SourceResult.newBuilder().setJob(runStep(job, now).getDone() ? 0 : job.id).build();
  }

  void rehome(LinkResult.Builder result, Set<Integer> changed, long now) {
    ModelJob job = new ModelJob(++lastId, "", 0);
    job.changed.addAll(changed);
    job.changed.addAll(changed());
    jobs.removeIf(other -> other.source.isEmpty());
    jobs.add(job);
    StepResult first = runStep(job, now);
    result.setBindingsMoved(first.getChanged()).setJob(first.getDone() ? 0 : job.id);
  }

  @Nullable SourceResult accept(String source, long now) {
    for (ModelJob job : List.copyOf(jobs)) {
      if (job.source.equals(source) && job.phase == Sweep.Phase.HELD) {
        job.phase = Sweep.Phase.SWEEPING;
        return SourceResult.newBuilder().setJob(runStep(job, now).getDone() ? 0 : job.id).build();
      }
    }
    return null;
  }

  StepResult step(Step step, long now) {
    for (ModelJob job : List.copyOf(jobs)) {
      if (job.id == step.getJob() && Arrays.equals(job.cursor, step.getCursor().toByteArray())) {
        return runStep(job, now);
      }
    }
    return StepResult.getDefaultInstance();
  }

  private StepResult runStep(ModelJob job, long now) {
    StepResult.Builder result = StepResult.newBuilder().setTaken(true);
    if (job.phase == Sweep.Phase.HELD) {
      return result.setDone(true).build();
    }
    SortedMap<byte[], BooleanSupplier> visits = new TreeMap<>(Arrays::compareUnsigned);
    if (job.source.isEmpty()) {
      for (BindingKey key : model.bindings().keySet()) {
        visits.put(key.toBytes(), () -> rehoming.rehome(key, job.changed, now));
      }
    } else {
      for (LeaseKey key : model.leases().keySet()) {
        visits.put(Keys.lease(0, key), () -> visit(job, key, now));
      }
      for (LeaseKey key : model.ended().keySet()) {
        visits.put(Keys.lease(0, key), () -> false);
      }
    }
    List<Map.Entry<byte[], BooleanSupplier>> pending =
        List.copyOf(visits.tailMap(job.cursor).entrySet());
    boolean isComplete = pending.size() <= limits.reads();
    List<Map.Entry<byte[], BooleanSupplier>> batch =
        isComplete ? pending : pending.subList(0, limits.reads());
    // As in the store, a step does not visit rows that it creates.
    long changed = batch.stream().filter(row -> row.getValue().getAsBoolean()).count();
    job.cursor = isComplete ? new byte[0] : pending.get(limits.reads()).getKey();
    result.setVisited(batch.size()).setChanged(changed);
    if (isComplete && job.phase == Sweep.Phase.COUNTING && !job.source.isEmpty()) {
      boolean isAll = job.toRemove == job.live && job.live > limits.fullSweepAllowance();
      boolean tooMany =
          isAll
              || job.toRemove
                  > Math.max(limits.sweepAllowance(), job.live * SWEEP_PERMILLE / 1_000);
      job.phase = tooMany ? Sweep.Phase.HELD : Sweep.Phase.SWEEPING;
      return result.setDone(tooMany).build();
    }
    if (isComplete) {
      jobs.remove(job);
    }
    return result.setDone(isComplete).build();
  }

  /**
   * Counts the lease, or removes the source from it if its mark is older. Returns true on a change.
   */
  private boolean visit(ModelJob job, LeaseKey key, long now) {
    ModelLease lease = model.leases().get(key);
    Long mark = lease == null ? null : lease.holders().get(job.source);
    if (lease == null || mark == null) {
      return false;
    }
    if (job.phase == Sweep.Phase.COUNTING) {
      job.live += lease.validEnd() > now ? 1 : 0;
      job.toRemove += lease.validEnd() > now && mark < job.generation ? 1 : 0;
      return false;
    }
    if (mark >= job.generation) {
      return false;
    }
    Map<String, Long> holders = new TreeMap<>(lease.holders());
    holders.remove(job.source);
    if (holders.isEmpty()) {
      BindingKey from = lease.binding();
      model.leases().remove(key);
      if (job.generation != REMOVED) {
        model
            .ended()
            .put(
                key,
                new ApplyModelState.ModelTombstone(
                    from.client(),
                    lease.clt(),
                    lease.feeder(),
                    lease.sequence(),
                    now,
                    job.source,
                    job.generation));
      }
      model.bindings().computeIfPresent(from, (same, attributes) -> attributes.changedAt(now));
      model.dropEmpty();
    } else {
      model.leases().put(key, lease.withHolders(holders));
    }
    return true;
  }

  /**
   * Removes what ended before the cutoff, unless a silent source holds it. Such a lease may stay
   * for a while after the source is back.
   *
   * @param stays tests whether the store has kept the lease
   */
  void purge(long cutoff, Set<String> silent, Predicate<LeaseKey> stays) {
    for (Map.Entry<LeaseKey, ModelLease> lease : List.copyOf(model.leases().entrySet())) {
      LeaseKey key = lease.getKey();
      if (lease.getValue().validEnd() >= cutoff) {
        continue;
      }
      if (lease.getValue().holders().keySet().stream().anyMatch(silent::contains)) {
        keptForSilent.add(key);
      } else if (!keptForSilent.contains(key) || !stays.test(key)) {
        model.leases().remove(key);
      }
    }
    keptForSilent.retainAll(model.leases().keySet());
    model.ended().values().removeIf(tombstone -> tombstone.at() < cutoff);
    model.dropEmpty();
  }
}
