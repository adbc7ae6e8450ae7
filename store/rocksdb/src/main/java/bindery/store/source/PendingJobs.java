package bindery.store.source;

import bindery.log.v1.Job;
import bindery.log.v1.Jobs;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.row.MetaKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Loads, modifies and saves the list of unfinished background jobs during one log entry. There can
 * be several re-homing jobs. A source has at most one running sweep or removal, and one earlier
 * sweep that is on hold.
 */
public final class PendingJobs {
  private final Jobs.Builder jobs;
  private boolean isChanged;

  public PendingJobs(RowReader reader) {
    jobs =
        MetaRowCodec.readMessage(reader, MetaKey.JOBS, Jobs.parser())
            .orElse(Jobs.getDefaultInstance())
            .toBuilder();
  }

  /** Returns the jobs, oldest first. */
  public List<Job> all() {
    return List.copyOf(jobs.getJobsList());
  }

  public Optional<Job> find(Predicate<Job> condition) {
    for (int i = 0; i < jobs.getJobsCount(); i++) {
      if (condition.test(jobs.getJobs(i))) {
        return Optional.of(jobs.getJobs(i));
      }
    }
    return Optional.empty();
  }

  public Job add(Job.Builder job) {
    jobs.setLastId(jobs.getLastId() + 1);
    Job added = job.setId(jobs.getLastId()).build();
    jobs.addJobs(added);
    isChanged = true;
    return added;
  }

  public void update(Job job) {
    for (int i = 0; i < jobs.getJobsCount(); i++) {
      if (jobs.getJobs(i).getId() == job.getId()) {
        jobs.setJobs(i, job);
        isChanged = true;
      }
    }
  }

  public void removeIf(Predicate<Job> condition) {
    for (int i = jobs.getJobsCount() - 1; i >= 0; i--) {
      if (condition.test(jobs.getJobs(i))) {
        jobs.removeJobs(i);
        isChanged = true;
      }
    }
  }

  public void writeTo(RowBatch batch) {
    if (isChanged) {
      batch.put(MetaKey.JOBS, jobs.build());
    }
  }
}
