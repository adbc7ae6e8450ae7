package bindery.admin;

import bindery.base.HeldSweepAdvice;
import bindery.log.v1.Feeder;
import bindery.log.v1.Job;
import bindery.log.v1.Source;
import bindery.log.v1.Sweep;
import bindery.store.StoreView;
import bindery.util.Plural;
import bindery.v1.JobStatus;
import java.util.List;

/** Converts an unfinished background job to its API status and to an operator warning. */
public final class JobStatusMapper {
  private JobStatusMapper() {}

  public static JobStatus toProto(Job job) {
    return JobStatus.newBuilder()
        .setId(job.getId())
        .setKind(kind(job))
        .setSource(job.hasRemoval() ? job.getRemoval().getSource() : job.getSweep().getSource())
        .setVisited(job.getVisited())
        .setChanged(job.getChanged())
        .setLive(job.getSweep().getLive())
        .setGoing(job.getSweep().getGoing())
        .build();
  }

  /** Like {@link #toProto(Job)}, but also names a sweep's feeder, and says if a hold is small. */
  public static JobStatus toProto(Job job, StoreView view) {
    Sweep sweep = job.getSweep();
    return toProto(job).toBuilder()
        .addAllFeeders(findFeeders(sweep, view.sources()))
        .setWithinLimits(sweep.getPhase() == Sweep.Phase.HELD && view.isWithinLimits(sweep))
        .build();
  }

  // Each resync has its own generation, but a feeder stores only that of its last one.
  private static List<String> findFeeders(Sweep sweep, List<Source> sources) {
    List<Feeder> candidates =
        sources.stream()
            .filter(source -> source.getName().equals(sweep.getSource()))
            .flatMap(source -> source.getFeedersList().stream())
            .filter(feeder -> feeder.getSyncGeneration() >= sweep.getGeneration())
            .toList();
    List<Feeder> exact =
        candidates.stream()
            .filter(feeder -> feeder.getSyncGeneration() == sweep.getGeneration())
            .toList();
    return (exact.isEmpty() ? candidates : exact).stream().map(Feeder::getName).toList();
  }

  private static JobStatus.Kind kind(Job job) {
    return switch (job.getKindCase()) {
      case REHOME -> JobStatus.Kind.REHOME;
      case SWEEP -> kind(job.getSweep().getPhase());
      case REMOVAL -> JobStatus.Kind.REMOVAL;
      case INDEXING -> JobStatus.Kind.INDEXING;
      case KIND_NOT_SET -> JobStatus.Kind.KIND_UNSPECIFIED;
    };
  }

  private static JobStatus.Kind kind(Sweep.Phase phase) {
    return switch (phase) {
      case COUNTING -> JobStatus.Kind.SWEEP_COUNTING;
      case HELD -> JobStatus.Kind.SWEEP_HELD;
      case SWEEPING -> JobStatus.Kind.SWEEPING;
      case UNRECOGNIZED -> JobStatus.Kind.KIND_UNSPECIFIED;
    };
  }

  /** Returns the warning for a sweep that is on hold, with its remedy. */
  static String heldSweepWarning(JobStatus held) {
    return "the sweep of source "
        + held.getSource()
        + " is on hold because it would remove "
        + held.getGoing()
        + " of its "
        + Plural.of(held.getLive(), "live lease")
        + ". "
        + HeldSweepAdvice.forSource(held.getSource(), held.getWithinLimits());
  }
}
