package bindery.store;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.Identity;
import bindery.log.v1.Link;
import bindery.log.v1.LinkResult;
import bindery.log.v1.Refusal;
import bindery.log.v1.RemoveSource;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Settings;
import bindery.log.v1.SourceResult;
import bindery.log.v1.Step;
import bindery.log.v1.StepResult;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Turns a log entry into rows. Deterministic: what it puts and answers hangs on the rows, the entry
 * and its position alone. Nothing that an entry says makes it throw: what cannot be done is
 * answered.
 */
final class Applier {
  private static final Refusal APPLIED_IN_PART =
      Refusal.newBuilder()
          .setCode(Refusal.Code.GAP)
          .setMessage("applied in part before this node was started: its results are gone")
          .build();

  private final JobLimits limits;
  private final EntryLimits room;

  /**
   * That goes so far in one step of a job.
   *
   * @param room what an entry may make, once the cluster follows the level that says so
   */
  Applier(JobLimits limits, EntryLimits room) {
    this.limits = limits;
    this.room = room;
  }

  /**
   * Applies one entry.
   *
   * @param rows the state before the entry
   * @param batch takes every change; the caller adds the applied index and writes it
   * @param write writes what the batch holds so far, and empties it: for an entry whose rows are
   *     too many for one write
   */
  Result apply(RowReader rows, RowBatch batch, AppliedIndex at, Command command, Runnable write) {
    long before = MetaRow.readNumber(rows, MetaKey.CLUSTER_TIME);
    ClusterTime time = new ClusterTime(Math.max(before, command.getProposedAtMillis()));
    Result.Builder result =
        Result.newBuilder().setRevision(at.index()).setClusterTimeMillis(time.unixMillis());
    HistoryCoverage.closeGap(rows, batch, time);
    HistoryBuffer.attachedTo(rows.generation())
        .start(() -> HistoryCoverage.firstWholeSecond(rows, time));
    switch (command.getKindCase()) {
      case OPEN_SESSION -> open(rows, batch, at, command, time, result);
      case APPLY ->
          new UpdateEntry(rows, at, time, room(rows))
              .apply(command.getApply(), batch, write)
              .ifPresentOrElse(result::setApply, () -> result.setRefusal(APPLIED_IN_PART));
      case PUT_LINK, DELETE_LINK -> changeLink(rows, batch, at, command, time, result);
      case SET_CLUSTER -> setCluster(rows, batch, command.getSetCluster(), time);
      case BARRIER -> {}
      case STEP -> step(rows, batch, command.getStep(), time, result);
      case ACCEPT_SWEEP -> acceptSweep(rows, batch, command.getAcceptSweep(), time, result);
      case REMOVE_SOURCE -> removeSource(rows, batch, command.getRemoveSource(), time, result);
      case SKIPPED -> skip(rows, batch, at, result);
      case KIND_NOT_SET ->
          result.setRefusal(
              Refusal.newBuilder()
                  .setCode(Refusal.Code.NOT_SUPPORTED)
                  .setMessage("an entry of no kind that this level knows"));
    }
    batch.put(Family.META, MetaKey.CLUSTER_TIME.octets(), MetaRow.number(time.unixMillis()));
    return result.build();
  }

  // Items that were applied before the node ended in the entry stay.
  private static void skip(RowReader rows, RowBatch batch, AppliedIndex at, Result.Builder result) {
    List<Long> skipped = new ArrayList<>(MetaRow.readNumbers(rows, MetaKey.SKIPPED));
    skipped.add(at.index());
    batch.put(Family.META, MetaKey.SKIPPED.octets(), MetaRow.numbers(skipped));
    batch.delete(Family.META, MetaKey.PART.octets());
    result.setRefusal(
        Refusal.newBuilder()
            .setCode(Refusal.Code.NOT_SUPPORTED)
            .setMessage("entry " + at.index() + " was passed over by an operator's word"));
  }

  private EntryLimits room(RowReader rows) {
    return room.at(MetaRow.readNumber(rows, MetaKey.LEVEL));
  }

  private void open(
      RowReader rows,
      RowBatch batch,
      AppliedIndex at,
      Command command,
      ClusterTime time,
      Result.Builder result) {
    byte[] identity = rows.get(MetaKey.IDENTITY);
    Optional<ByteString> incarnation =
        identity == null
            ? Optional.empty()
            : Optional.of(MetaRow.parseIdentity(identity).getIncarnation());
    Sessions sessions = new Sessions(rows, room(rows), time);
    Sessions.Opening opening = sessions.open(command.getOpenSession(), at.index(), incarnation);
    if (opening.refusal() != null) {
      result.setRefusal(opening.refusal());
      if (opening.refusal().getCode() == Refusal.Code.TOO_MANY_ROWS) {
        sessions.writeTo(batch); // since when feeders are silent
      }
    } else if (opening.result() != null) {
      result.setOpen(opening.result());
      sessions.writeTo(batch);
    }
  }

  private void changeLink(
      RowReader rows,
      RowBatch batch,
      AppliedIndex at,
      Command command,
      ClusterTime time,
      Result.Builder result) {
    Topology before = rows.generation().topologies().of(rows);
    LinkChanges changes = new LinkChanges(rows, before, room(rows));
    LinkChanges.Change change =
        command.hasPutLink()
            ? changes.put(command.getPutLink(), batch)
            : changes.delete(command.getDeleteLink(), batch);
    if (change.refusal() != null) {
      result.setRefusal(change.refusal());
      return;
    }
    if (change.after() != null) {
      rows.generation().topologies().keep(at.index(), change.after());
    }
    LinkResult.Builder told = LinkResult.newBuilder();
    if (change.link() != null) {
      told.setLink(change.link());
    }
    if (change.link() != null && change.after() != null) {
      int id = change.link().getId();
      JobEntry entry = new JobEntry(rows, change.after(), limits, room(rows), time);
      Link after = command.hasPutLink() ? change.link() : null;
      before.byId(id).ifPresent(former -> entry.history().linkChanged(former, after));
      if (!change.affected().isEmpty()) {
        StepResult step = entry.rehome(change.affected(), Set.of(id));
        told.setBindingsMoved(step.getChanged()).setJob(step.getDone() ? 0 : entry.begun());
      }
      entry.writeTo(batch);
    }
    result.setLink(told);
  }

  private JobEntry jobs(RowReader rows, ClusterTime time) {
    return new JobEntry(rows, rows.generation().topologies().of(rows), limits, room(rows), time);
  }

  private void step(
      RowReader rows, RowBatch batch, Step request, ClusterTime time, Result.Builder result) {
    JobEntry entry = jobs(rows, time);
    result.setStep(entry.step(request));
    entry.writeTo(batch);
  }

  private void acceptSweep(
      RowReader rows,
      RowBatch batch,
      AcceptSweep request,
      ClusterTime time,
      Result.Builder result) {
    JobEntry entry = jobs(rows, time);
    Optional<StepResult> step = entry.accept(request.getSource());
    if (step.isPresent()) {
      answer(step.get(), entry, batch, result);
    } else {
      result.setRefusal(
          notFound("no sweep of source " + request.getSource() + " waits to be accepted"));
    }
  }

  private void removeSource(
      RowReader rows,
      RowBatch batch,
      RemoveSource request,
      ClusterTime time,
      Result.Builder result) {
    byte[] key = Keys.source(request.getSource());
    byte[] row = rows.get(Family.SOURCE, key);
    if (row == null) {
      result.setRefusal(notFound("no source named " + request.getSource()));
      return;
    }
    batch.delete(Family.SOURCE, key);
    JobEntry entry = jobs(rows, time);
    answer(entry.remove(MetaRow.parseSource(row)), entry, batch, result);
  }

  private static void answer(
      StepResult step, JobEntry entry, RowBatch batch, Result.Builder result) {
    entry.writeTo(batch);
    result.setSource(SourceResult.newBuilder().setJob(step.getDone() ? 0 : entry.begun()));
  }

  private static Refusal notFound(String message) {
    return Refusal.newBuilder().setCode(Refusal.Code.NOT_FOUND).setMessage(message).build();
  }

  private void setCluster(RowReader rows, RowBatch batch, SetCluster request, ClusterTime time) {
    if (request.getLevel() != 0) {
      long held = MetaRow.readNumber(rows, MetaKey.LEVEL);
      if (held < EntryLimits.LEVEL && request.getLevel() >= EntryLimits.LEVEL) {
        decideLinksAnew(rows, batch, time);
      }
      if (held < Schema.LEVEL_OF_HISTORY && request.getLevel() >= Schema.LEVEL_OF_HISTORY) {
        HistoryCoverage.advance(rows, batch, HistoryCoverage.firstWholeSecond(rows, time));
        forgetIdsOfRemovedSources(rows, batch);
      }
      batch.put(
          Family.META, MetaKey.LEVEL.octets(), MetaRow.number(Math.max(held, request.getLevel())));
    }
    if (request.hasIdentity() && rows.get(MetaKey.IDENTITY) == null) {
      Identity identity = request.getIdentity();
      batch.put(Family.META, MetaKey.IDENTITY.octets(), MetaRow.message(identity));
    }
    if (request.hasSettings()) {
      Settings held = StoreSettings.read(rows);
      batch.put(
          Family.META,
          MetaKey.SETTINGS.octets(),
          MetaRow.message(held.toBuilder().mergeFrom(request.getSettings()).build()));
    }
  }

  // Earlier levels kept the marks when a source was removed.
  private static void forgetIdsOfRemovedSources(RowReader rows, RowBatch batch) {
    if (Sessions.all(rows).size() < MetaRow.readNumber(rows, MetaKey.SOURCE_ID)) {
      CarriedIds carried = new CarriedIds(rows);
      carried.forgetUnused(binding -> false);
      carried.writeTo(batch);
    }
  }

  // From this level on the link of a lease is decided in another order.
  private void decideLinksAnew(RowReader rows, RowBatch batch, ClusterTime time) {
    Topology topology = rows.generation().topologies().of(rows);
    Set<Integer> all = topology.links().stream().map(Link::getId).collect(Collectors.toSet());
    if (!all.isEmpty()) {
      JobEntry entry = new JobEntry(rows, topology, limits, room, time);
      var unused = entry.rehome(all, Set.of());
      entry.writeTo(batch);
    }
  }
}
