package bindery.store.apply;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.Feeder;
import bindery.log.v1.ForceResync;
import bindery.log.v1.Identity;
import bindery.log.v1.Link;
import bindery.log.v1.LinkResult;
import bindery.log.v1.Refusal;
import bindery.log.v1.RemoveFeeder;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Settings;
import bindery.log.v1.Source;
import bindery.log.v1.SourceResult;
import bindery.log.v1.Step;
import bindery.log.v1.StepResult;
import bindery.store.history.HistoryBuffer;
import bindery.store.history.HistoryCoverage;
import bindery.store.history.SourceGapLog;
import bindery.store.model.AppliedIndex;
import bindery.store.model.ClusterTime;
import bindery.store.model.EntryLimits;
import bindery.store.model.LevelRules;
import bindery.store.model.Topology;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.rocks.StoreSettings;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.MetaKey;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies one Raft log entry to the store by adding its row changes to a write batch.
 *
 * <p>Deterministic: the changes and the result depend only on the stored state, the entry and its
 * position. The content of an entry never causes an exception; an invalid command gets a refusal.
 */
public final class LogEntryApplier {
  private static final Refusal PARTIALLY_APPLIED =
      Refusal.newBuilder()
          .setCode(Refusal.Code.GAP)
          .setMessage(
              "this node restarted while it applied the log entry, so the results of its items are"
                  + " not available")
          .build();

  private final JobLimits jobLimits;
  private final EntryLimits entryLimits;
  private final ClockGuard clock;

  /**
   * Creates an applier.
   *
   * @param jobLimits bounds one job step
   * @param entryLimits bounds one entry, from the cluster level that enforces these limits
   */
  public LogEntryApplier(JobLimits jobLimits, EntryLimits entryLimits) {
    this(jobLimits, entryLimits, new ClockGuard(ClockGuard.JUMP_MIN));
  }

  public LogEntryApplier(JobLimits jobLimits, EntryLimits entryLimits, ClockGuard clock) {
    this.clock = clock;
    this.jobLimits = jobLimits;
    this.entryLimits = entryLimits;
  }

  /**
   * Applies one entry.
   *
   * @param reader the state before the entry
   * @param batch receives all changes; the caller adds the applied index and writes it
   * @param writeBatch writes and clears the batch, for an entry that is too large for one write
   */
  public Result apply(
      RowReader reader,
      RowBatch batch,
      AppliedIndex position,
      Command command,
      Runnable writeBatch) {
    LevelRules rules = new LevelRules(MetaRowCodec.readNumber(reader, MetaKey.LEVEL), entryLimits);
    ClusterTime time = clock.advance(reader, rules, batch, position.index(), command, writeBatch);
    Result.Builder result =
        Result.newBuilder().setRevision(position.index()).setClusterTimeMillis(time.unixMillis());
    HistoryCoverage.closeGap(reader, batch, time);
    HistoryBuffer.attachedTo(reader.database())
        .start(() -> HistoryCoverage.firstWholeSecond(reader, time));
    switch (command.getKindCase()) {
      case OPEN_SESSION -> openSession(reader, rules, batch, position, command, time, result);
      case APPLY ->
          new FeedEntryApplier(reader, position, time, rules)
              .apply(command.getApply(), batch, writeBatch)
              .ifPresentOrElse(result::setApply, () -> result.setRefusal(PARTIALLY_APPLIED));
      case PUT_LINK, DELETE_LINK ->
          changeLink(reader, rules, batch, position, command, time, result);
      case SET_CLUSTER -> setCluster(reader, rules, batch, command.getSetCluster(), time);
      case BARRIER -> {}
      case STEP -> step(reader, rules, batch, command.getStep(), time, result);
      case ACCEPT_SWEEP ->
          acceptSweep(reader, rules, batch, command.getAcceptSweep(), time, result);
      case REMOVE_SOURCE ->
          removeSource(reader, rules, batch, command.getRemoveSource(), time, result);
      case REMOVE_FEEDER ->
          removeFeeder(reader, rules, batch, command.getRemoveFeeder(), time, result);
      case REPORT_FINDINGS ->
          newSessions(reader, rules, time)
              .replaceFindings(command.getReportFindings(), batch)
              .ifPresent(result::setRefusal);
      case FORCE_RESYNC -> forceResync(reader, rules, batch, command.getForceResync(), time);
      case SKIPPED -> skip(reader, batch, position, result);
      case KIND_NOT_SET ->
          result.setRefusal(
              Refusal.newBuilder()
                  .setCode(Refusal.Code.NOT_SUPPORTED)
                  .setMessage("the log entry has a type that this cluster level does not support"));
    }
    batch.put(MetaKey.CLUSTER_TIME, time.unixMillis());
    return result.build();
  }

  // Items that were written before the node crashed in this entry stay applied.
  private static void skip(
      RowReader reader, RowBatch batch, AppliedIndex position, Result.Builder result) {
    List<Long> skipped = new ArrayList<>(MetaRowCodec.readNumbers(reader, MetaKey.SKIPPED));
    skipped.add(position.index());
    batch.put(MetaKey.SKIPPED, skipped);
    batch.delete(MetaKey.PART);
    result.setRefusal(
        Refusal.newBuilder()
            .setCode(Refusal.Code.NOT_SUPPORTED)
            .setMessage(
                "log entry "
                    + position.index()
                    + " was not applied because an operator chose to skip it"));
  }

  private void openSession(
      RowReader reader,
      LevelRules rules,
      RowBatch batch,
      AppliedIndex position,
      Command command,
      ClusterTime time,
      Result.Builder result) {
    byte[] identity = reader.get(MetaKey.IDENTITY);
    Optional<ByteString> incarnation =
        identity == null
            ? Optional.empty()
            : Optional.of(MetaRowCodec.parseIdentity(identity).getIncarnation());
    FeederSessions sessions = newSessions(reader, rules, time);
    FeederSessions.OpenOutcome outcome =
        sessions.open(command.getOpenSession(), position.index(), incarnation);
    if (outcome.refusal() != null) {
      result.setRefusal(outcome.refusal());
      if (outcome.refusal().getCode() == Refusal.Code.TOO_MANY_ROWS) {
        sessions.writeTo(batch); // saves when the feeders were last seen
      }
    } else if (outcome.result() != null) {
      result.setOpen(outcome.result());
      sessions.writeTo(batch);
    }
  }

  private static void forceResync(
      RowReader reader, LevelRules rules, RowBatch batch, ForceResync request, ClusterTime time) {
    if (rules.repairsItself()) {
      List<Source.Builder> sources =
          FeederSessions.readSources(reader).stream().map(Source::toBuilder).toList();
      ForcedResync.apply(reader, batch, sources, request.getIncarnation(), time);
      sources.forEach(source -> FeederSessions.write(batch, source));
    }
  }

  private static FeederSessions newSessions(RowReader reader, LevelRules rules, ClusterTime time) {
    return new FeederSessions(reader, rules, SourceGapLog.of(reader, rules, time), time);
  }

  private static void removeFeeder(
      RowReader reader,
      LevelRules rules,
      RowBatch batch,
      RemoveFeeder request,
      ClusterTime time,
      Result.Builder result) {
    if (!rules.provesHistory()) {
      result.setRefusal(
          Refusal.newBuilder()
              .setCode(Refusal.Code.NOT_SUPPORTED)
              .setMessage(
                  "removing a feeder needs cluster level "
                      + LevelRules.LEVEL_OF_COVERAGE
                      + "; run bindery upgrade finalize"));
      return;
    }
    FeederSessions sessions = newSessions(reader, rules, time);
    Source.Builder source = sessions.findSource(request.getSource());
    Feeder.Builder feeder =
        source == null ? null : FeederSessions.findFeeder(source, request.getFeeder());
    if (source == null || feeder == null) {
      result.setRefusal(
          notFound(
              "no feeder named "
                  + request.getFeeder()
                  + " in source "
                  + request.getSource()
                  + " (see bindery source list)"));
      return;
    }
    sessions.remove(source, feeder.build());
    sessions.writeTo(batch);
  }

  private void changeLink(
      RowReader reader,
      LevelRules rules,
      RowBatch batch,
      AppliedIndex position,
      Command command,
      ClusterTime time,
      Result.Builder result) {
    Topology before = reader.topology();
    LinkChangeApplier changes = new LinkChangeApplier(reader, before, rules);
    LinkChangeApplier.Change change =
        command.hasPutLink()
            ? changes.put(command.getPutLink(), batch)
            : changes.delete(command.getDeleteLink(), batch);
    if (change.refusal() != null) {
      result.setRefusal(change.refusal());
      return;
    }
    if (change.after() != null) {
      reader.database().topologyCache().put(position.index(), change.after());
    }
    LinkResult.Builder linkResult = LinkResult.newBuilder();
    if (change.link() != null) {
      linkResult.setLink(change.link());
    }
    if (change.link() != null && change.after() != null) {
      int id = change.link().getId();
      JobCommandApplier jobApplier =
          new JobCommandApplier(reader, change.after(), jobLimits, rules, time);
      Link after = command.hasPutLink() ? change.link() : null;
      before.byId(id).ifPresent(former -> jobApplier.history().linkChanged(former, after));
      if (!change.affected().isEmpty()) {
        StepResult step = jobApplier.startRehoming(change.affected(), Set.of(id));
        linkResult
            .setBindingsMoved(step.getChanged())
            .setJob(step.getDone() ? 0 : jobApplier.startedJobId());
      }
      jobApplier.writeTo(batch);
    }
    result.setLink(linkResult);
  }

  private JobCommandApplier newJobApplier(RowReader reader, LevelRules rules, ClusterTime time) {
    return new JobCommandApplier(reader, reader.topology(), jobLimits, rules, time);
  }

  private void step(
      RowReader reader,
      LevelRules rules,
      RowBatch batch,
      Step request,
      ClusterTime time,
      Result.Builder result) {
    JobCommandApplier jobApplier = newJobApplier(reader, rules, time);
    result.setStep(jobApplier.step(request));
    jobApplier.writeTo(batch);
  }

  private void acceptSweep(
      RowReader reader,
      LevelRules rules,
      RowBatch batch,
      AcceptSweep request,
      ClusterTime time,
      Result.Builder result) {
    JobCommandApplier jobApplier = newJobApplier(reader, rules, time);
    Optional<StepResult> step = jobApplier.acceptSweep(request.getSource());
    if (step.isPresent()) {
      writeSourceResult(step.get(), jobApplier, batch, result);
    } else {
      result.setRefusal(
          notFound("source " + request.getSource() + " has no sweep that is waiting for approval"));
    }
  }

  private void removeSource(
      RowReader reader,
      LevelRules rules,
      RowBatch batch,
      RemoveSource request,
      ClusterTime time,
      Result.Builder result) {
    byte[] key = Keys.source(request.getSource());
    byte[] row = reader.get(ColumnFamily.SOURCE, key);
    if (row == null) {
      result.setRefusal(notFound("no source named " + request.getSource()));
      return;
    }
    batch.delete(ColumnFamily.SOURCE, key);
    Source source = MetaRowCodec.parseSource(row);
    SourceGapLog gaps = SourceGapLog.of(reader, rules, time);
    gaps.onRemoved(source);
    gaps.writeTo(batch);
    SyncMarks.deleteAll(reader, batch, source.getId());
    JobCommandApplier jobApplier = newJobApplier(reader, rules, time);
    writeSourceResult(jobApplier.startRemoval(source), jobApplier, batch, result);
    if (rules.countsLeases()) {
      LeaseCounts.delete(batch, source.getId());
    }
  }

  private static void writeSourceResult(
      StepResult step, JobCommandApplier jobApplier, RowBatch batch, Result.Builder result) {
    jobApplier.writeTo(batch);
    result.setSource(
        SourceResult.newBuilder().setJob(step.getDone() ? 0 : jobApplier.startedJobId()));
  }

  private static Refusal notFound(String message) {
    return Refusal.newBuilder().setCode(Refusal.Code.NOT_FOUND).setMessage(message).build();
  }

  private void setCluster(
      RowReader reader, LevelRules rules, RowBatch batch, SetCluster request, ClusterTime time) {
    if (request.getLevel() != 0) {
      raiseLevel(reader, rules, batch, request.getLevel(), time);
    }
    if (request.hasIdentity() && reader.get(MetaKey.IDENTITY) == null) {
      Identity identity = request.getIdentity();
      batch.put(MetaKey.IDENTITY, identity);
    }
    if (request.hasSettings()) {
      Settings current = StoreSettings.read(reader);
      batch.put(MetaKey.SETTINGS, current.toBuilder().mergeFrom(request.getSettings()).build());
    }
  }

  private void raiseLevel(
      RowReader reader, LevelRules before, RowBatch batch, long level, ClusterTime time) {
    LevelRules after = new LevelRules(Math.max(before.level(), level), entryLimits);
    Topology topology = reader.topology();
    if ((!before.matchesInterfaceIds() && after.matchesInterfaceIds() && topology.hasInterfaceIds())
        || (!before.followsServerSubnet()
            && after.followsServerSubnet()
            && topology.links().stream().anyMatch(link -> link.getSubnetsCount() > 0))) {
      rehomeAllLinks(reader, after, batch, time);
    } else if (!before.prefersLinkAddress() && after.prefersLinkAddress()) {
      // Released programs run this first step without the rules of any later level.
      rehomeAllLinks(reader, new LevelRules(LevelRules.LEVEL_OF_LIMITS, entryLimits), batch, time);
    }
    if (!before.storesHistory() && after.storesHistory()) {
      HistoryCoverage.advance(reader, batch, HistoryCoverage.firstWholeSecond(reader, time));
    }
    if (!before.resetsCarriedIds() && after.resetsCarriedIds()) {
      resetIdsOfRemovedSources(reader, batch);
    }
    if (before.storesTimeline() != after.storesTimeline()
        || before.provesHistory() != after.provesHistory()) {
      HistoryCoverage.startTimeline(reader, batch, time);
    }
    batch.put(MetaKey.LEVEL, after.level());
  }

  // Earlier levels kept these markers when a source was removed.
  private static void resetIdsOfRemovedSources(RowReader reader, RowBatch batch) {
    if (FeederSessions.readSources(reader).size()
        < MetaRowCodec.readNumber(reader, MetaKey.SOURCE_ID)) {
      CarriedIdTracker carried = new CarriedIdTracker(reader);
      carried.resetUnused(binding -> false);
      carried.writeTo(batch);
    }
  }

  // For a level that changes the rules that assign a lease to a link.
  private void rehomeAllLinks(
      RowReader reader, LevelRules rules, RowBatch batch, ClusterTime time) {
    Topology topology = reader.topology();
    Set<Integer> all = topology.links().stream().map(Link::getId).collect(Collectors.toSet());
    if (!all.isEmpty()) {
      JobCommandApplier jobApplier = newJobApplier(reader, rules, time);
      var unused = jobApplier.startRehoming(all, Set.of());
      jobApplier.writeTo(batch);
    }
  }
}
