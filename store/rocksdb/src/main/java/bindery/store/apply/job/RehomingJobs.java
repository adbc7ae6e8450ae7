package bindery.store.apply.job;

import bindery.log.v1.Job;
import bindery.log.v1.Rehome;
import bindery.store.apply.lease.LinkResolver;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Interprets the unfinished re-homing jobs for queries and for the apply rules. */
public final class RehomingJobs {
  private RehomingJobs() {}

  public static boolean movesLeases(Job job) {
    return job.hasRehome() && !job.getRehome().getRecordsOutliers();
  }

  /** Returns the links whose change or deletion started one of the jobs. */
  public static Set<Integer> changedLinks(List<Job> jobs) {
    Set<Integer> changed = new HashSet<>();
    jobs.forEach(job -> changed.addAll(job.getRehome().getChangedList()));
    return changed;
  }

  /** Returns true if the queries of a link must wait for one of the jobs. */
  public static boolean blocks(List<Job> jobs, int link) {
    for (Job job : jobs) {
      if (Collections.binarySearch(job.getRehome().getLinksList(), link) >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if a job may still find clients of a relay whose link-address is on no link. */
  public static boolean blocksUnknownRelays(List<Job> jobs) {
    return blocks(jobs, LinkResolver.NO_LINK)
        || jobs.stream()
            .anyMatch(job -> movesLeases(job) && job.getRehome().getScannedCount() == 0);
  }

  /** Returns a job that does the work of both. Either both or neither scan all bindings. */
  static Rehome merge(Rehome one, Rehome other) {
    return Rehome.newBuilder()
        .addAllLinks(union(one.getLinksList(), other.getLinksList()))
        .addAllChanged(union(one.getChangedList(), other.getChangedList()))
        .addAllScanned(union(one.getScannedList(), other.getScannedList()))
        .build();
  }

  private static List<Integer> union(List<Integer> one, List<Integer> other) {
    return Stream.concat(one.stream(), other.stream()).sorted().distinct().toList();
  }
}
