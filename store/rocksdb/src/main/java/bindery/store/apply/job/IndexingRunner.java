package bindery.store.apply.job;

import bindery.log.v1.Indexing;
import bindery.log.v1.Job;
import bindery.log.v1.StepResult;
import bindery.store.apply.lease.Overlay;
import bindery.store.history.HistoryEntry;
import bindery.store.rocks.RowReader;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.store.row.SearchIndexKeys;
import bindery.store.source.PendingJobs;
import java.util.List;

/**
 * Runs the steps of the job that adds older rows to the search index.
 *
 * <p>Updates maintain the index from the start of the job. A row behind the cursor therefore stays
 * complete, and a row ahead of it gets all its keys when the job arrives.
 */
record IndexingRunner(RowReader reader, Overlay overlay, PendingJobs jobs, JobLimits limits) {
  // Rows are decoded but not kept, so only the time of a step needs a bound.
  private static final int BYTES_PER_READ = 1 << 10;

  StepResult step(Job job) {
    if (job.getIndexing().getIsInHistory()) {
      return scan(job, ColumnFamily.HISTORY, HistoryKeys.RECORDS, this::indexRecord)
          .saveOrFinish(jobs, job);
    }
    JobScan scan = scan(job, ColumnFamily.BINDING, KeyRange.ALL, this::indexBinding);
    return scan.saveProgress(
        jobs, job.toBuilder().setIndexing(Indexing.newBuilder().setIsInHistory(scan.isComplete())));
  }

  private JobScan scan(Job job, ColumnFamily family, KeyRange range, JobScan.RowVisitor visitor) {
    return JobScan.scan(reader, overlay, family, List.of(range), job.getCursor(), limits, visitor);
  }

  private JobScan.Cost indexBinding(byte[] key, byte[] row) {
    BindingRecord binding = BindingCodec.decode(BindingKey.parse(key, 0), row);
    return index(row, SearchIndexKeys.ofBinding(binding));
  }

  private JobScan.Cost indexRecord(byte[] key, byte[] row) {
    return index(row, HistoryEntry.decode(row).searchKeys(key));
  }

  private JobScan.Cost index(byte[] row, List<byte[]> keys) {
    return new JobScan.Cost(row.length / BYTES_PER_READ, overlay.searchIndex().addAll(keys));
  }
}
