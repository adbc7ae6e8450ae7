package bindery.store.apply;

import bindery.log.v1.Indexing;
import bindery.log.v1.Job;
import bindery.store.model.LevelRules;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.source.PendingJobs;
import bindery.store.source.SourceGapRows;

/**
 * Runs the one-time steps of the log entry that raises the level of a running cluster. A step that
 * must visit every lease only starts a background job.
 *
 * @param reader the state before the entry, which still has the lower level
 */
record LevelSteps(RowReader reader, RowBatch batch) {
  void raiseTo(LevelRules rules) {
    if (rules.indexesSearchKeys() && !reader.rules().indexesSearchKeys()) {
      PendingJobs jobs = new PendingJobs(reader);
      var unused = jobs.add(Job.newBuilder().setIndexing(Indexing.getDefaultInstance()));
      jobs.writeTo(batch);
    }
    if (rules.keepsGapsForEachSource() && !reader.rules().keepsGapsForEachSource()) {
      SourceGapRows.splitBySource(reader, batch);
    }
  }
}
