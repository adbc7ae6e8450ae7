package bindery.store.apply.job;

import bindery.log.v1.Job;
import bindery.log.v1.StepResult;
import bindery.model.LeaseKey;
import bindery.store.apply.lease.Overlay;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.source.PendingJobs;
import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Scans rows in key order for one background job step, up to the {@link JobLimits}, and records
 * where it stopped.
 *
 * @param cursor the key at which the next step starts; empty if the scan reached the end
 * @param visited the number of rows visited
 * @param changed the number of visited rows that caused a change
 */
record JobScan(ByteString cursor, int visited, int changed) {
  interface BindingVisitor {
    /** Processes a binding and returns the approximate number of rows written. */
    int visit(BindingRecord binding);
  }

  interface LeaseVisitor {
    /** Processes a lease and returns the approximate number of rows written. */
    int visit(BindingRecord binding, LeaseRecord lease);
  }

  // This many leases count as one extra row read, because a step's memory depends on what it
  // decodes, not on the number of rows.
  private static final int LEASES_PER_READ = 16;

  interface RowVisitor {
    Cost visit(byte[] key, byte[] value);
  }

  record Cost(int reads, int writes) {
    static Cost of(int leases, int writes) {
      return new Cost(leases / LEASES_PER_READ, writes);
    }
  }

  boolean isComplete() {
    return cursor.isEmpty();
  }

  /** Deletes the job if the scan is complete, and otherwise saves its progress. */
  StepResult saveOrFinish(PendingJobs jobs, Job job) {
    if (!isComplete()) {
      return saveProgress(jobs, job.toBuilder());
    }
    jobs.removeIf(other -> other.getId() == job.getId());
    return result(true);
  }

  StepResult saveProgress(PendingJobs jobs, Job.Builder job) {
    job.setCursor(cursor)
        .setVisited(job.getVisited() + visited)
        .setChanged(job.getChanged() + changed);
    jobs.update(job.build());
    return result(false);
  }

  StepResult result(boolean isDone) {
    return StepResult.newBuilder()
        .setTaken(true)
        .setVisited(visited)
        .setChanged(changed)
        .setDone(isDone)
        .build();
  }

  /** Scans the bindings of these links, or of all if there are none, from the given key. */
  static JobScan scanBindings(
      RowReader reader,
      Overlay overlay,
      List<Integer> links,
      ByteString from,
      JobLimits limits,
      BindingVisitor visitor) {
    return scan(
        reader,
        overlay,
        ColumnFamily.BINDING,
        KeyRange.of(new byte[0], links),
        from,
        limits,
        (key, value) -> {
          BindingRecord binding = BindingCodec.decode(BindingKey.parse(key, 0), value);
          return Cost.of(binding.leases().size(), visitor.visit(overlay.adopt(binding)));
        });
  }

  /**
   * Scans lease rows, including tombstones, from the given key. A lease keeps its key when it moves
   * to another link or client, so it cannot slip behind the cursor.
   *
   * @param source the leases that only another source holds are skipped, if their rows show it
   * @param needsVisit selects the remaining stored leases whose binding is read and passed to the
   *     visitor
   */
  static JobScan scanLeases(
      RowReader reader,
      Overlay overlay,
      ByteString from,
      JobLimits limits,
      int source,
      Predicate<LeaseKey> needsVisit,
      LeaseVisitor visitor) {
    return scan(
        reader,
        overlay,
        ColumnFamily.LEASE,
        List.of(KeyRange.ALL),
        from,
        limits,
        (key, value) -> {
          LeaseKey lease = Keys.parseLease(key);
          LeaseRow row = LeaseRow.decode(value);
          BindingKey bindingKey = row.binding();
          if (bindingKey == null || !row.mayHaveSource(source) || !needsVisit.test(lease)) {
            return new Cost(0, 0);
          }
          BindingRecord binding = overlay.binding(bindingKey);
          LeaseRecord stored = binding.indexedLease(lease);
          overlay.upgradeLeaseRow(row, binding, stored);
          return Cost.of(binding.leases().size(), visitor.visit(binding, stored));
        });
  }

  /** Scans any rows from the given key. */
  static JobScan scan(
      RowReader reader,
      Overlay overlay,
      ColumnFamily family,
      List<KeyRange> ranges,
      ByteString from,
      JobLimits limits,
      RowVisitor visitor) {
    int visited = 0;
    int changed = 0;
    int reads = 0;
    int writes = 0;
    byte[] cursor = from.toByteArray();
    for (KeyRange keys : ranges) {
      byte[] end = keys.to();
      if (end != null && Arrays.compareUnsigned(end, cursor) <= 0) {
        continue;
      }
      byte[] start = Arrays.compareUnsigned(keys.from(), cursor) < 0 ? cursor : keys.from();
      try (RowIterator range = reader.range(family, start, end)) {
        while (range.next()) {
          byte[] key = range.key();
          if (reads >= limits.reads() || writes >= limits.writes() || overlay.isFull()) {
            return new JobScan(ByteString.copyFrom(key), visited, changed);
          }
          visited++;
          Cost cost = visitor.visit(key, range.value());
          reads += 1 + cost.reads();
          writes += cost.writes();
          changed += cost.writes() > 0 ? 1 : 0;
        }
      }
    }
    return new JobScan(ByteString.EMPTY, visited, changed);
  }
}
