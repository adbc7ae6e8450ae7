package bindery.store.apply;

import bindery.log.v1.Apply;
import bindery.log.v1.ApplyResult;
import bindery.log.v1.Feeder;
import bindery.log.v1.Group;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Job;
import bindery.log.v1.Refusal;
import bindery.log.v1.Source;
import bindery.log.v1.Sweep;
import bindery.log.v1.Unchanged;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.apply.diagnostics.SourceObserver;
import bindery.store.apply.job.CoveredPrefixRule;
import bindery.store.apply.job.JobLimits;
import bindery.store.apply.job.RehomingJobs;
import bindery.store.apply.lease.ExchangeApplier;
import bindery.store.apply.lease.ExchangePrefetcher;
import bindery.store.apply.lease.LeaseRehomer;
import bindery.store.apply.lease.LinkResolver;
import bindery.store.apply.lease.Overlay;
import bindery.store.history.HoldDoubts;
import bindery.store.model.AppliedIndex;
import bindery.store.model.ClusterTime;
import bindery.store.model.FeederState;
import bindery.store.model.ItemOrigin;
import bindery.store.model.LevelRules;
import bindery.store.model.ServerClock;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.CompactLeaseList;
import bindery.store.row.EntryProgress;
import bindery.store.row.LeaseOwnerRow;
import bindery.store.row.MetaKey;
import bindery.store.source.CarriedIdTracker;
import bindery.store.source.CoverageTracker;
import bindery.store.source.FeederContext;
import bindery.store.source.FeederSessions;
import bindery.store.source.ForcedResync;
import bindery.store.source.PendingJobs;
import bindery.store.source.SourceGapLog;
import bindery.store.source.SweepHolds;
import bindery.store.source.SyncMarks;
import bindery.v1.RejectReason;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies one Raft log entry of feed items (exchanges, resync markers and heartbeats): checks each
 * group's session, then applies its items in order and exactly once.
 *
 * <p>The changes go into one write, or several if they are too large. A snapshot may then see only
 * the earlier writes, as if the items had come in separate entries.
 */
final class FeedEntryApplier {
  private final RowReader reader;
  private final AppliedIndex entry;
  private final long stampMillis;
  private final ClusterTime time;
  private final LevelRules rules;
  private final JobLimits jobLimits;
  private final FeederSessions sessions;
  private final PendingJobs jobs;
  private final LinkResolver links;
  private final SourceObserver observer;
  private final SourceGapLog gaps;
  private final CoverageTracker coverage;
  private final SyncMarks marks;
  private Part part;
  private boolean isSplit;

  private record Part(
      Overlay overlay, ExchangeApplier applier, CoveredPrefixRule coveredPrefixes) {}

  FeedEntryApplier(
      RowReader reader,
      AppliedIndex entry,
      long stampMillis,
      ClusterTime time,
      LevelRules rules,
      JobLimits jobLimits) {
    this.reader = reader;
    this.entry = entry;
    this.stampMillis = stampMillis;
    this.time = time;
    this.rules = rules;
    this.jobLimits = jobLimits;
    gaps = SourceGapLog.of(reader, rules, time);
    sessions = new FeederSessions(reader, rules, gaps, time);
    jobs = new PendingJobs(reader);
    links = new LinkResolver(reader.topology(), () -> FeederSessions.readSources(reader), rules);
    observer = SourceObserver.attachedTo(reader.database());
    coverage = new CoverageTracker(gaps, time);
    marks = new SyncMarks(reader);
    part = newPart();
  }

  private Part newPart() {
    Overlay overlay = new Overlay(reader, rules, time, new SweepHolds(jobs, marks), links);
    long now = time.second();
    LeaseRehomer rehomer =
        jobs.find(RehomingJobs::movesLeases)
            .map(unused -> RehomingJobs.changedLinks(jobs.all()))
            .map(changed -> new LeaseRehomer(reader, overlay, links, changed, now))
            .orElse(null);
    return new Part(
        overlay,
        new ExchangeApplier(overlay, links, rehomer, observer::recordExchange, this::mark, now),
        new CoveredPrefixRule(reader, overlay, jobLimits, now));
  }

  private void mark(ItemOrigin origin, LeaseKey lease) {
    if (marks.mark(origin, lease)) {
      part.overlay().counts().onMarked(origin.source());
    }
  }

  /**
   * Applies all groups and adds their changes to the batch.
   *
   * @param writeBatch writes and clears the batch
   * @return empty if part of the entry was applied before a restart, so that its results are lost
   */
  Optional<ApplyResult> apply(Apply apply, RowBatch batch, Runnable writeBatch) {
    EntryProgress resumeAt = MetaRowCodec.readProgress(reader, entry);
    ApplyResult.Builder results = ApplyResult.newBuilder();
    for (int i = resumeAt.group(); i < apply.getGroupsCount(); i++) {
      int group = i;
      results.addGroups(
          applyGroup(
              apply.getGroups(group),
              group == resumeAt.group() ? resumeAt.item() : 0,
              item -> writePart(new EntryProgress(entry, group, item), batch, writeBatch)));
    }
    addChanges(batch);
    if (!resumeAt.isAtStart() || isSplit) {
      batch.delete(MetaKey.PART);
    }
    return resumeAt.isAtStart() ? Optional.of(results.build()) : Optional.empty();
  }

  private void addChanges(RowBatch batch) {
    CarriedIdTracker carried = new CarriedIdTracker(reader);
    part.overlay().writeTo(batch, carried);
    carried.writeTo(batch);
    sessions.writeTo(batch);
    jobs.writeTo(batch);
    marks.writeTo(batch);
  }

  private void writePart(EntryProgress next, RowBatch batch, Runnable writeBatch) {
    addChanges(batch);
    batch.put(ColumnFamily.META, MetaKey.PART.toBytes(), MetaRowCodec.encodeProgress(next));
    writeBatch.run();
    isSplit = true;
    part = newPart();
  }

  /**
   * Applies a group from item {@code first} on. Calls {@code onFull} with the next item's index
   * when the overlay is full.
   */
  private GroupResult applyGroup(Group group, int first, IntConsumer onFull) {
    Source.Builder source = sessions.findSource(group.getSource());
    Feeder.Builder feeder =
        source == null ? null : FeederSessions.findFeeder(source, group.getFeeder());
    if (feeder != null && feeder.getSession() == ForcedResync.ENDED_SESSION) {
      return resendAfter(
          feeder.getLastSequence(),
          "the cluster has lost updates; open the stream again and resync");
    }
    if (source == null || feeder == null || feeder.getSession() != group.getSession()) {
      return GroupResult.newBuilder()
          .setRefusal(
              FeederSessions.fenced(
                  "session "
                      + group.getSession()
                      + " of feeder "
                      + group.getFeeder()
                      + (feeder == null
                          ? " is no longer valid: source "
                              + group.getSource()
                              + " was removed, or the feeder was removed after a long inactivity"
                          : " is no longer valid: a feeder with the same name opened a newer"
                              + " session"),
                  feeder == null ? 0 : feeder.getEpoch()))
          .build();
    }
    long last = feeder.getLastSequence();
    if (first == 0 && group.getFirstSequence() > last + 1) {
      return resendAfter(
          last,
          "gap in the feeder's sequence numbers: the batch starts at %s (expected %s)"
              .formatted(group.getFirstSequence(), last + 1));
    }
    if (first == 0 && isOutdated(group, source, last)) {
      return resendAfter(
          last,
          "a sweep of source "
              + source.getName()
              + " removed leases while the batch was compared with the store; open the stream again and resend");
    }
    boolean reportsClock = group.getSourceClockMillis() != 0 && !feeder.hasGuest();
    if (first == 0 && rules.recordsServerClocks() && reportsClock) {
      ServerClock.observe(feeder, group.getSourceClockMillis(), stampMillis, time, rules);
    }
    startMarkingIfNeeded(source);
    links.registerSource(source.getId(), source.getName());
    ExchangePrefetcher prefetcher =
        new ExchangePrefetcher(group.getItemsList(), source.getId(), rules.limits(), links);
    GroupResult.Builder results = GroupResult.newBuilder();
    for (int i = first; i < group.getItemsCount(); i++) {
      if (part.overlay().isFull()) {
        onFull.accept(i);
      }
      long sequence = group.getFirstSequence() + i;
      ItemResult.Builder result;
      if (sequence <= feeder.getLastSequence()) {
        result = ItemResult.newBuilder().setOutcome(ItemResult.Outcome.SEEN_BEFORE);
      } else if (feeder.hasGuest()) {
        result = applyGuestItem(group.getItems(i), prefetcher, i, source, feeder, sequence);
        feeder.setLastSequence(sequence);
        sessions.markSeen(feeder);
      } else {
        Item item = group.getItems(i);
        gaps.beforeItem(source, feeder, item);
        if (rules.tracksCoverage() && !item.hasExchange() && !item.hasUnchanged()) {
          coverage.beforeItem(source, feeder, item, isSweeping(source));
        }
        result = applyItem(item, prefetcher, i, source, feeder, sequence);
        feeder.setLastSequence(sequence);
        // A feeder sends Coverage items even while its DHCP server is stopped, so they do not count
        // as activity of the source.
        if (!item.hasCoverage() || !rules.tracksCoverage()) {
          source.setLastItemMillis(time.unixMillis());
        }
        sessions.markSeen(feeder);
      }
      if (result != null) {
        results.addItems(result.setIndex(i));
      }
    }
    if (reportsClock) {
      source.setSkewMillis(group.getSourceClockMillis() - time.unixMillis());
      observer.recordClockSkew(source.getId(), source.getSkewMillis());
    }
    return results.setLastSequence(feeder.getLastSequence()).build();
  }

  private boolean isSweeping(Source.Builder source) {
    return jobs.find(job -> HoldDoubts.blocksConfirmations(job, source.getId(), rules))
        .map(Job::getSweep)
        .filter(sweep -> sweep.getPhase() != Sweep.Phase.SWEEPING || !sweep.getIsEmpty())
        .isPresent();
  }

  private static GroupResult resendAfter(long lastSequence, String message) {
    return GroupResult.newBuilder()
        .setRefusal(Refusal.newBuilder().setCode(Refusal.Code.GAP).setMessage(message))
        .setLastSequence(lastSequence)
        .build();
  }

  /**
   * Returns true if the group has an unapplied {@code Unchanged} item that was created before the
   * source's latest sweep step. That step may have removed the item's leases, and the item has only
   * their keys, so it cannot restore them.
   */
  private boolean isOutdated(Group group, Source.Builder source, long lastSequence) {
    for (int i = 0; rules.storesMarks() && i < group.getItemsCount(); i++) {
      Item item = group.getItems(i);
      if (item.hasUnchanged()
          && item.getUnchanged().getSweepSteps() != source.getSweepSteps()
          && group.getFirstSequence() + i > lastSequence) {
        return true;
      }
    }
    return false;
  }

  private void startMarkingIfNeeded(Source.Builder source) {
    if (rules.storesMarks() && !FeederSessions.isNew(source) && SyncMarks.areNeeded(source, jobs)) {
      marks.start(source.getId());
    }
  }

  private ItemResult.@Nullable Builder applyItem(
      Item item,
      ExchangePrefetcher prefetcher,
      int i,
      Source.Builder source,
      Feeder.Builder feeder,
      long sequence) {
    return switch (item.getKindCase()) {
      case EXCHANGE -> {
        long secondsAhead = DhcpTime.ofUnixSeconds(item.getExchange().getCltt()) - time.second();
        if (secondsAhead > 0) {
          source.setAhead(source.getAhead() + 1);
          if (rules.followsServerClock()) {
            ServerClock.observeCltAhead(feeder, secondsAhead);
          }
        }
        ItemResult.Builder result =
            part.applier()
                .apply(
                    prefetcher,
                    i,
                    origin(source, feeder, sequence),
                    new FeederContext(source, feeder, time));
        part.coveredPrefixes().endInsideNewGrants(source);
        if (result == null || result.getOutcome() != ItemResult.Outcome.REJECTED) {
          markFedUnlessSyncing(source);
        }
        yield result;
      }
      case UNCHANGED ->
          applyUnchanged(item.getUnchanged(), source, origin(source, feeder, sequence));
      case BEGIN_SYNC -> {
        source.setSyncGeneration(source.getSyncGeneration() + 1);
        part.overlay().counts().onResyncBegun(source.getId());
        feeder.setSyncOpen(true).setSyncGeneration(source.getSyncGeneration());
        if (rules.followsServerOrder()) {
          new FeederContext(source, feeder, time).onResyncBegun(sequence);
        }
        startMarkingIfNeeded(source);
        yield null;
      }
      case END_SYNC -> endSync(source, feeder, item.getEndSync().getIncomplete());
      case ALIVE -> {
        source.setFollows(true);
        observer.recordHeartbeat(source.getId(), feeder.getId(), item.getAlive(), time.second());
        yield null;
      }
      case COVERAGE -> rules.tracksCoverage() ? null : rejectedAsEmpty();
      case VOID -> null;
      case KIND_NOT_SET -> rejectedAsEmpty();
    };
  }

  /**
   * Applies only exchanges. A guest has no clock, confirmations or sweeps, and keeps no source
   * alive.
   */
  private ItemResult.@Nullable Builder applyGuestItem(
      Item item,
      ExchangePrefetcher prefetcher,
      int i,
      Source.Builder source,
      Feeder.Builder guest,
      long sequence) {
    return switch (item.getKindCase()) {
      case EXCHANGE -> {
        ItemResult.Builder result =
            part.applier()
                .apply(
                    prefetcher,
                    i,
                    origin(source, guest, sequence),
                    new FeederContext(source, guest, time));
        source.setLastGuestExchange(time.unixSeconds());
        var unused = part.overlay().takeGrantsDuringHold(); // they end no prefix on hold
        yield result;
      }
      case UNCHANGED -> resultOf(item.getUnchanged());
      case BEGIN_SYNC, END_SYNC -> {
        guest.getGuestBuilder().setIsReplaying(item.getBeginSync().getReplaysJournal());
        yield null;
      }
      case ALIVE, COVERAGE, VOID -> null;
      case KIND_NOT_SET -> rejectedAsEmpty();
    };
  }

  private ItemOrigin origin(Source.Builder source, Feeder.Builder feeder, long sequence) {
    return new ItemOrigin(
        source.getId(),
        source.getSyncGeneration(),
        feeder.getId(),
        sequence,
        rules.tracksCoverage() ? CoverageTracker.stateOf(feeder, rules) : FeederState.UNKNOWN);
  }

  private ItemResult.@Nullable Builder applyUnchanged(
      Unchanged item, Source.Builder source, ItemOrigin origin) {
    if (!rules.storesMarks()) {
      // Older versions do not know this kind of item and see it as empty. Return the same result.
      return rejectedAsEmpty();
    }
    try {
      for (LeaseKey lease : CompactLeaseList.decode(item.getLeases().toByteArray())) {
        if (marks.mark(origin, lease) && isCountable(item, source, lease)) {
          part.overlay().counts().onMarked(source.getId());
        }
      }
    } catch (IllegalArgumentException e) {
      return rejected(RejectReason.MALFORMED_ITEM, String.valueOf(e.getMessage()));
    }
    markFedUnlessSyncing(source);
    return resultOf(item);
  }

  private static ItemResult.@Nullable Builder resultOf(Unchanged item) {
    return item.getStaleLeasesCount() == 0
        ? null
        : ItemResult.newBuilder()
            .setOutcome(ItemResult.Outcome.STALE)
            .addAllStaleLeases(item.getStaleLeasesList())
            .setNewerCltt(item.getNewerCltt());
  }

  // An Unchanged item from before this resync may name a lease that has ended since. Counting it
  // could make the number of marked leases equal the total although the resync omits another lease,
  // and the sweep would then be skipped.
  private boolean isCountable(Unchanged item, Source.Builder source, LeaseKey lease) {
    if (!rules.countsLeases() || item.getSyncGeneration() == source.getSyncGeneration()) {
      return true;
    }
    LeaseOwnerRow row = part.overlay().lease(lease);
    return row != null && row.source() == source.getId();
  }

  private static ItemResult.Builder rejectedAsEmpty() {
    return rejected(
        RejectReason.MALFORMED_ITEM,
        "the item is empty (expected an exchange, begin_sync, end_sync or alive)");
  }

  /** A source is complete after its first sync or, if it never syncs, its first exchange. */
  private void markFedUnlessSyncing(Source.Builder source) {
    if (!source.getFed() && !source.getPartlyFed() && !FeederSessions.hasOpenSync(source)) {
      markFed(source);
    }
  }

  private void markFed(Source.Builder source) {
    gaps.onFed(source);
    source.setFed(true).setPartlyFed(false);
  }

  /**
   * Starts a sweep of the leases that were not marked since this feeder's sync began, unless the
   * sync was incomplete.
   */
  private ItemResult.@Nullable Builder endSync(
      Source.Builder source, Feeder.Builder feeder, boolean isIncomplete) {
    if (!feeder.getSyncOpen()) {
      return rejected(
          RejectReason.NO_SYNC_OPEN,
          "cannot end a resync: this feeder has none in progress (expected begin_sync first)");
    }
    feeder.setSyncOpen(false);
    if (isIncomplete) {
      source.setPartlyFed(!source.getFed());
      if (rules.storesMarks() && !SyncMarks.areNeeded(source, jobs)) {
        marks.stop(source.getId());
      }
      return null;
    }
    // The sweep need not count the omitted leases if there can be none: the source is new, or the
    // resync has marked all its leases.
    boolean isCounted =
        (rules.storesMarks() && FeederSessions.isNew(source))
            || (rules.countsLeases() && part.overlay().counts().areAllMarked(source.getId()));
    markFed(source);
    new SweepStarter(jobs, rules, time).start(source, feeder, isCounted);
    feeder.clearTakeoverGeneration();
    startMarkingIfNeeded(source);
    return null;
  }

  private static ItemResult.Builder rejected(RejectReason reason, String message) {
    return ItemResult.newBuilder()
        .setOutcome(ItemResult.Outcome.REJECTED)
        .setReason(reason.getNumber())
        .setMessage(message);
  }
}
