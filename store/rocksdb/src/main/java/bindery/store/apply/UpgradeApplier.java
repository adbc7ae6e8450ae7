package bindery.store.apply;

import bindery.log.v1.Link;
import bindery.log.v1.Source;
import bindery.store.apply.job.JobCommandApplier;
import bindery.store.apply.job.JobLimits;
import bindery.store.history.HistoryCoverage;
import bindery.store.model.ClusterTime;
import bindery.store.model.EntryLimits;
import bindery.store.model.LevelRules;
import bindery.store.model.SourceMode;
import bindery.store.model.Topology;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.row.MetaKey;
import bindery.store.source.CarriedIdTracker;
import bindery.store.source.SourceGapLog;
import bindery.store.source.SourceTable;
import bindery.store.source.SweepHolds;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies the log entry that raises the cluster level, with the one-time steps that each new level
 * needs. One entry can skip several levels. The steps are part of the replicated rules.
 */
record UpgradeApplier(
    RowReader reader,
    RowBatch batch,
    ClusterTime time,
    JobLimits jobLimits,
    EntryLimits entryLimits) {
  /** Raises the cluster level. A level that is not above the current one changes nothing. */
  void raiseLevel(LevelRules before, long level) {
    LevelRules after = new LevelRules(Math.max(before.level(), level), entryLimits);
    startUpgradeJobs(before, after);
    if (!before.storesHistory() && after.storesHistory()) {
      HistoryCoverage.advance(reader, batch, HistoryCoverage.firstWholeSecond(reader, time));
    }
    if (!before.resetsCarriedIds() && after.resetsCarriedIds()) {
      resetIdsOfRemovedSources();
    }
    if (before.recordsSourceGaps() != after.recordsSourceGaps()
        || before.provesHistory() != after.provesHistory()) {
      HistoryCoverage.startTimeline(reader, batch, time);
    }
    if (!before.doubtsLeasesOnHold() && after.doubtsLeasesOnHold()) {
      recordGapsOfHolds(after);
    }
    batch.put(MetaKey.LEVEL, after.level());
  }

  // The next confirmation covers the time of a hold, but earlier levels recorded no doubt for the
  // leases that have already left it.
  private void recordGapsOfHolds(LevelRules rules) {
    SourceGapLog gaps = SourceGapLog.of(reader, rules, time);
    SweepHolds holds = new SweepHolds(reader);
    for (Source source : SourceTable.readStored(reader)) {
      if (holds.find(source.getId()).isPresent()) {
        source.getFeedersList().stream()
            .filter(SourceMode::followsServer)
            .mapToLong(feeder -> feeder.getCoverage().getAccountedUntil())
            .min()
            .ifPresent(since -> gaps.addMissed(source, since));
      }
    }
    gaps.writeTo(batch);
  }

  // Earlier levels did not reset the markers of CarriedIdTracker when a source was removed.
  private void resetIdsOfRemovedSources() {
    if (SourceTable.readStored(reader).size()
        < MetaRowCodec.readNumber(reader, MetaKey.SOURCE_ID)) {
      CarriedIdTracker carried = new CarriedIdTracker(reader);
      carried.resetUnused(binding -> false);
      carried.writeTo(batch);
    }
  }

  /** Starts the scans for a level that changes how leases are assigned to links. */
  private void startUpgradeJobs(LevelRules before, LevelRules after) {
    Set<Integer> all =
        reader.topology().links().stream().map(Link::getId).collect(Collectors.toSet());
    boolean usesNewParts = usesNewLinkParts(before, after);
    boolean rehomes =
        usesNewParts
            || (!all.isEmpty() && !before.prefersLinkAddress() && after.prefersLinkAddress());
    boolean recordsOutliers = !before.recordsOutliers() && after.recordsOutliers();
    if (!rehomes && !recordsOutliers) {
      return;
    }
    // If the only reason for the scan is that the upgrade passes level 2, its first step uses the
    // rules of level 2, even if the target level is higher. Released versions do this, and all
    // replicas must compute the same rows.
    LevelRules firstStepRules =
        usesNewParts || recordsOutliers ? after : new LevelRules(2, entryLimits);
    JobCommandApplier jobApplier =
        new JobCommandApplier(reader, reader.topology(), jobLimits, firstStepRules, time);
    if (rehomes) {
      var unused = jobApplier.startFullRehoming(all, Set.of());
    }
    if (recordsOutliers) {
      jobApplier.startRecordingOutliers();
    }
    jobApplier.writeTo(batch);
  }

  private boolean usesNewLinkParts(LevelRules before, LevelRules after) {
    Topology topology = reader.topology();
    return (!before.matchesInterfaceIds()
            && after.matchesInterfaceIds()
            && topology.hasInterfaceIds())
        || (!before.followsServerSubnet()
            && after.followsServerSubnet()
            && topology.links().stream().anyMatch(link -> link.getSubnetsCount() > 0));
  }
}
