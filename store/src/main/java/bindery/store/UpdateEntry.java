package bindery.store;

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
import bindery.model.DhcpTime;
import bindery.v1.RejectReason;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What an entry of groups does: each group's items in order, once, of the feeder's own session. Its
 * rows go out in one write, or in several where they are too many: then a snapshot may hold the
 * items of the first without those of the next, as if they had come in two entries.
 */
final class UpdateEntry {
  private final RowReader rows;
  private final AppliedIndex entry;
  private final ClusterTime time;
  private final EntryLimits limits;
  private final Sessions sessions;
  private final JobRows jobs;
  private final LinkDecider links;
  private final Observations observations;
  private Part part;
  private boolean isInParts;

  /** What is not written yet, and the rules that fill it. */
  private record Part(Overlay overlay, ExchangeRules rules) {}

  /**
   * For one entry.
   *
   * @param entry where it stands in the log
   * @param time when it was proposed
   * @param limits what it may make
   */
  UpdateEntry(RowReader rows, AppliedIndex entry, ClusterTime time, EntryLimits limits) {
    this.rows = rows;
    this.entry = entry;
    this.time = time;
    this.limits = limits;
    sessions = new Sessions(rows, limits, time);
    jobs = new JobRows(rows);
    links =
        new LinkDecider(rows.generation().topologies().of(rows), () -> Sessions.all(rows), limits);
    observations = Observations.attachedTo(rows.generation());
    part = begin();
  }

  private Part begin() {
    Overlay overlay = new Overlay(rows, limits, new HistoryWriter(rows, time));
    long now = time.second();
    Rehoming rehoming =
        jobs.find(Job::hasRehome)
            .map(job -> new Rehoming(rows, overlay, links, job.getRehome(), limits, now))
            .orElse(null);
    return new Part(
        overlay, new ExchangeRules(overlay, links, rehoming, observations, limits, now));
  }

  /**
   * Applies all groups, and puts what they change.
   *
   * @param write writes what the batch holds so far, and empties it
   * @return empty if a part had been applied before, whose results are gone
   */
  Optional<ApplyResult> apply(Apply apply, RowBatch batch, Runnable write) {
    EntryPart begin = MetaRow.readPart(rows, entry);
    ApplyResult.Builder results = ApplyResult.newBuilder();
    for (int i = begin.group(); i < apply.getGroupsCount(); i++) {
      int group = i;
      results.addGroups(
          applyGroup(
              apply.getGroups(group),
              group == begin.group() ? begin.item() : 0,
              item -> writePart(new EntryPart(entry, group, item), batch, write)));
    }
    put(batch);
    if (!begin.isBeginning() || isInParts) {
      batch.delete(Family.META, MetaKey.PART.octets());
    }
    return begin.isBeginning() ? Optional.of(results.build()) : Optional.empty();
  }

  private void put(RowBatch batch) {
    CarriedIds carried = new CarriedIds(rows);
    part.overlay().writeTo(batch, carried);
    carried.writeTo(batch);
    sessions.writeTo(batch);
    jobs.writeTo(batch);
  }

  private void writePart(EntryPart next, RowBatch batch, Runnable write) {
    put(batch);
    batch.put(Family.META, MetaKey.PART.octets(), MetaRow.part(next));
    write.run();
    isInParts = true;
    part = begin();
  }

  /**
   * Applies a group.
   *
   * @param first the item to begin at
   * @param full told the next item before it is applied, if there is no more room
   */
  private GroupResult applyGroup(Group group, int first, IntConsumer full) {
    Source.Builder source = sessions.find(group.getSource());
    Feeder.Builder feeder = source == null ? null : Sessions.findFeeder(source, group.getFeeder());
    if (source == null || feeder == null || feeder.getSession() != group.getSession()) {
      return GroupResult.newBuilder()
          .setRefusal(
              Sessions.fenced(
                  "session "
                      + group.getSession()
                      + " of feeder "
                      + group.getFeeder()
                      + (feeder == null
                          ? " is over: source "
                              + group.getSource()
                              + " was removed, or forgot a feeder that was silent for long"
                          : " is over: it opened again"),
                  feeder == null ? 0 : feeder.getEpoch()))
          .build();
    }
    long last = feeder.getLastSequence();
    if (first == 0 && group.getFirstSequence() > last + 1) {
      return GroupResult.newBuilder()
          .setRefusal(
              Refusal.newBuilder()
                  .setCode(Refusal.Code.GAP)
                  .setMessage(
                      "a group begins at "
                          + group.getFirstSequence()
                          + " (expected "
                          + (last + 1)
                          + ")"))
          .setLastSequence(last)
          .build();
    }
    links.name(source.getId(), source.getName());
    ToldExchanges exchanges = new ToldExchanges(group, source.getId(), limits, links);
    GroupResult.Builder results = GroupResult.newBuilder();
    for (int i = first; i < group.getItemsCount(); i++) {
      if (part.overlay().isFull()) {
        full.accept(i);
      }
      long sequence = group.getFirstSequence() + i;
      ItemResult.Builder told;
      if (sequence <= feeder.getLastSequence()) {
        told = ItemResult.newBuilder().setOutcome(ItemResult.Outcome.SEEN_BEFORE);
      } else {
        told = applyItem(group.getItems(i), exchanges, i, source, feeder, sequence);
        feeder.setLastSequence(sequence);
        source.setLastItemMillis(time.unixMillis());
        sessions.heard(feeder);
      }
      if (told != null) {
        results.addItems(told.setIndex(i));
      }
    }
    if (group.getSourceClockMillis() != 0) {
      source.setSkewMillis(group.getSourceClockMillis() - time.unixMillis());
      observations.clock(source.getId(), source.getSkewMillis());
    }
    return results.setLastSequence(feeder.getLastSequence()).build();
  }

  private ItemResult.@Nullable Builder applyItem(
      Item item,
      ToldExchanges exchanges,
      int i,
      Source.Builder source,
      Feeder.Builder feeder,
      long sequence) {
    return switch (item.getKindCase()) {
      case EXCHANGE -> {
        Teller teller =
            new Teller(source.getId(), source.getSyncGeneration(), feeder.getId(), sequence);
        if (DhcpTime.ofUnixSeconds(item.getExchange().getCltt()) > time.second()) {
          source.setAhead(source.getAhead() + 1);
        }
        ItemResult.Builder told = part.rules().apply(exchanges, i, teller);
        if (told == null || told.getOutcome() != ItemResult.Outcome.REJECTED) {
          fedOutsideSync(source);
        }
        yield told;
      }
      case BEGIN_SYNC -> {
        source.setSyncGeneration(source.getSyncGeneration() + 1);
        feeder.setSyncOpen(true).setSyncGeneration(source.getSyncGeneration());
        yield null;
      }
      case END_SYNC -> endSync(source, feeder, item.getEndSync().getIncomplete());
      case ALIVE -> {
        source.setFollows(true);
        observations.alive(source.getId(), feeder.getId(), item.getAlive(), time.second());
        yield null;
      }
      case VOID -> null;
      case KIND_NOT_SET -> rejected(RejectReason.MALFORMED_ITEM, "an item of no kind");
    };
  }

  /** A source that never syncs is fed by its first exchange; one that syncs, by its first sync. */
  private static void fedOutsideSync(Source.Builder source) {
    if (!source.getPartlyFed() && source.getFeedersList().stream().noneMatch(Feeder::getSyncOpen)) {
      source.setFed(true);
    }
  }

  /**
   * Begins the sweep: what was not marked since this feeder's sync began is to be let go of. Not so
   * if the sync could not tell everything.
   */
  private ItemResult.@Nullable Builder endSync(
      Source.Builder source, Feeder.Builder feeder, boolean isIncomplete) {
    if (!feeder.getSyncOpen()) {
      return rejected(
          RejectReason.NO_SYNC_OPEN, "no sync is open (expected one that this feeder began)");
    }
    feeder.setSyncOpen(false);
    if (isIncomplete) {
      source.setPartlyFed(!source.getFed());
      return null;
    }
    source.setFed(true).setPartlyFed(false);
    jobs.removeIf(job -> job.hasSweep() && job.getSweep().getSourceId() == source.getId());
    var unused =
        jobs.begin(
            Job.newBuilder()
                .setSweep(
                    Sweep.newBuilder()
                        .setSource(source.getName())
                        .setSourceId(source.getId())
                        .setGeneration(feeder.getSyncGeneration())));
    return null;
  }

  private static ItemResult.Builder rejected(RejectReason reason, String message) {
    return ItemResult.newBuilder()
        .setOutcome(ItemResult.Outcome.REJECTED)
        .setReason(reason.getNumber())
        .setMessage(message);
  }
}
