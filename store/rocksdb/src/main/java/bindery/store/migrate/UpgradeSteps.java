package bindery.store.migrate;

import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.store.apply.job.JobCommandApplier;
import bindery.store.apply.job.JobLimits;
import bindery.store.history.HistoryCoverage;
import bindery.store.model.ClusterTime;
import bindery.store.model.EntryLimits;
import bindery.store.model.SourceMode;
import bindery.store.model.Topology;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.row.MetaKey;
import bindery.store.source.CarriedIdTracker;
import bindery.store.source.SourceGapLog;
import bindery.store.source.SourceRecord;
import bindery.store.source.SourceTable;
import bindery.store.source.SweepHolds;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Runs the one-time steps that each old level needs on the way to the next. A step that must visit
 * every lease only starts a background job, which the node completes while it answers.
 */
record UpgradeSteps(RocksDbHandle database, JobLimits jobLimits, ClusterTime time) {
  /** Runs the steps of the levels above {@code from}, up to and including {@code to}. */
  void run(long from, long to) {
    LongPredicate reaches = level -> from < level && level <= to;
    RowReader reader = database.reader();
    RowBatch batch = database.newBatch();
    startScans(reader, batch, reaches);
    if (reaches.test(4)) {
      HistoryCoverage.advance(reader, batch, HistoryCoverage.firstWholeSecond(reader, time));
      resetIdsOfRemovedSources(reader, batch);
    }
    if (reaches.test(6)) {
      HistoryCoverage.startTimeline(reader, batch, time);
    }
    if (reaches.test(7)) {
      dateClocks(reader, batch);
    }
    if (reaches.test(10)) {
      recordGapsOfHolds(reader, batch);
    }
    database.write(batch);
  }

  // Levels 2, 6 and 7 changed which link a lease has, and level 9 added the outliers of links.
  private void startScans(RowReader reader, RowBatch batch, LongPredicate reaches) {
    Topology topology = reader.topology();
    boolean hasSubnets = topology.links().stream().anyMatch(link -> link.getSubnetsCount() > 0);
    JobCommandApplier jobs =
        new JobCommandApplier(reader, topology, jobLimits, EntryLimits.STANDARD, time);
    if ((reaches.test(2) && !topology.links().isEmpty())
        || (reaches.test(6) && topology.hasInterfaceIds())
        || (reaches.test(7) && hasSubnets)) {
      Set<Integer> all = topology.links().stream().map(Link::getId).collect(Collectors.toSet());
      var unused = jobs.startFullRehoming(all, Set.of());
    }
    if (reaches.test(9)) {
      jobs.startRecordingOutliers();
    }
    jobs.writeTo(batch);
  }

  // The removal of a source did not reset the markers of CarriedIdTracker.
  private static void resetIdsOfRemovedSources(RowReader reader, RowBatch batch) {
    if (SourceTable.readStored(reader).size()
        < MetaRowCodec.readNumber(reader, MetaKey.SOURCE_ID)) {
      CarriedIdTracker carried = new CarriedIdTracker(reader);
      carried.resetUnused(binding -> false);
      carried.writeTo(batch);
    }
  }

  // The time until the converted node starts is a step of cluster time, which makes each clock
  // uncertain. If its feeder never returns, an undated clock would stay so, and extend the leases
  // of its source by that time.
  private void dateClocks(RowReader reader, RowBatch batch) {
    SourceTable sources = new SourceTable(reader, time);
    sources.all().forEach(SourceRecord::dateClocks);
    sources.writeTo(batch);
  }

  // The next confirmation covers the time of a hold, but no doubt was recorded for the leases that
  // have already left it.
  private void recordGapsOfHolds(RowReader reader, RowBatch batch) {
    SourceGapLog gaps = new SourceGapLog(reader, time);
    SweepHolds holds = new SweepHolds(reader);
    for (Source source : SourceTable.readStored(reader)) {
      if (holds.find(source.getId()).isPresent()) {
        accountedUntil(source).ifPresent(since -> gaps.addMissed(source, since));
      }
    }
    gaps.writeTo(batch);
  }

  /** Returns the time up to which all following feeders have confirmed; empty if there is none. */
  static OptionalLong accountedUntil(Source source) {
    return source.getFeedersList().stream()
        .filter(SourceMode::followsServer)
        .mapToLong(feeder -> feeder.getCoverage().getAccountedUntil())
        .min();
  }
}
