package bindery.store.apply;

import bindery.log.v1.ApplyResult;
import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Link;
import bindery.log.v1.LinkResult;
import bindery.log.v1.OpenResult;
import bindery.log.v1.OpenSession;
import bindery.log.v1.PutLink;
import bindery.log.v1.Refusal;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Settings;
import bindery.log.v1.SourceResult;
import bindery.log.v1.SourceSubnet;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.BindingStore;
import bindery.store.row.BindingKey;
import bindery.v1.RejectReason;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies log entries to an {@link ApplyModel} and predicts their results, modelling sessions,
 * sequence numbers and link changes. It finishes the jobs of each entry at once.
 */
final class ApplyModelMachine {
  /** The cluster's initial settings, in seconds. */
  static final long RETAIN = 12;

  static final long SILENT_AFTER = 6;

  record Feeder(long epoch, long session, long last, boolean syncOpen, long syncGeneration) {}

  private static final class SourceState {
    final String id;
    long generation;
    boolean follows;
    long lastItemMillis;

    SourceState(String id) {
      this.id = id;
    }
  }

  private final ApplyModel model = new ApplyModel();
  private final Map<String, Feeder> feeders = new TreeMap<>();
  private final Map<String, SourceState> sources = new TreeMap<>();
  private final Set<String> removed = new TreeSet<>();
  private final ApplyModelJobs jobs = new ApplyModelJobs(model);
  private final ApplyModelRehoming rehoming = new ApplyModelRehoming(model);
  // The generation of each source whose resync has ended in this entry.
  private final Map<String, Long> sweeps = new LinkedHashMap<>();
  private long clusterTimeMillis;
  private int lastLinkId;

  /** Returns the first entry of every history. */
  static Command.Builder bootstrap() {
    return Command.newBuilder()
        .setSetCluster(
            SetCluster.newBuilder()
                .setLevel(BindingStore.LEVEL_SUPPORTED)
                .setSettings(
                    Settings.newBuilder()
                        .setRetainEndedSeconds(RETAIN)
                        .setSourceSilentAfterSeconds(SILENT_AFTER)));
  }

  ApplyModel model() {
    return model;
  }

  /** Returns the source's id in the model; empty if it does not exist. */
  String source(String name) {
    SourceState sourceState = sources.get(name);
    return sourceState == null ? "" : sourceState.id;
  }

  static String name(String source, String feeder) {
    return source + "/" + feeder;
  }

  /** Returns the feeder's state; epoch 0 if it never opened. */
  Feeder feeder(String source, String feeder) {
    return feeders.getOrDefault(name(source(source), feeder), new Feeder(0, 0, 0, false, 0));
  }

  private SourceState addSource(String source) {
    String id =
        source + "#" + removed.stream().filter(removedId -> removedId.startsWith(source)).count();
    model.sourceNames().put(id, source);
    return new SourceState(id);
  }

  long now() {
    return DhcpTime.ofUnixMillis(clusterTimeMillis);
  }

  /**
   * Returns the expected result, without messages.
   *
   * @param stored finds the binding that has a lease in the store, for the cases in which the rules
   *     allow two results
   */
  Result apply(long index, Command command, Function<LeaseKey, Optional<BindingKey>> stored) {
    clusterTimeMillis = Math.max(clusterTimeMillis, command.getProposedAtMillis());
    Result.Builder result =
        Result.newBuilder().setRevision(index).setClusterTimeMillis(clusterTimeMillis);
    switch (command.getKindCase()) {
      case OPEN_SESSION -> open(index, command.getOpenSession(), result);
      case APPLY -> {
        ApplyResult.Builder groups = ApplyResult.newBuilder();
        command.getApply().getGroupsList().forEach(group -> groups.addGroups(group(group)));
        result.setApply(groups);
        sweeps.forEach((source, generation) -> jobs.sweep(source, generation, now()));
        sweeps.clear();
      }
      case PUT_LINK -> putLink(command.getPutLink(), stored, result);
      case DELETE_LINK -> deleteLink(command.getDeleteLink().getName(), stored, result);
      case BARRIER, SKIPPED, SET_CLUSTER -> {}
      case STEP -> purge(key -> stored.apply(key).isPresent());
      case REMOVE_SOURCE -> removeSource(command.getRemoveSource().getSource(), result);
      case ACCEPT_SWEEP, CHANGE_LINKS, REMOVE_FEEDER, FORCE_RESYNC, REPORT_FINDINGS, KIND_NOT_SET ->
          throw new IllegalStateException();
    }
    return result.build();
  }

  private static Refusal refusal(Refusal.Code code) {
    return Refusal.newBuilder().setCode(code).build();
  }

  private static Refusal fenced(Feeder existing) {
    return Refusal.newBuilder().setCode(Refusal.Code.FENCED).setHeldEpoch(existing.epoch()).build();
  }

  private void open(long index, OpenSession open, Result.Builder result) {
    Feeder existing = feeder(open.getSource(), open.getFeeder());
    if (open.getEpoch() < existing.epoch()) {
      result.setRefusal(fenced(existing));
      return;
    }
    boolean resumes = open.getEpoch() == existing.epoch();
    long last = resumes ? existing.last() : 0;
    boolean syncOpen = resumes && existing.syncOpen();
    SourceState sourceState = sources.computeIfAbsent(open.getSource(), this::addSource);
    feeders.put(
        name(sourceState.id, open.getFeeder()),
        new Feeder(open.getEpoch(), index, last, syncOpen, existing.syncGeneration()));
    result.setOpen(
        OpenResult.newBuilder().setSession(index).setLastSequence(last).setSyncOpen(syncOpen));
  }

  private GroupResult group(Group group) {
    Feeder existing = feeder(group.getSource(), group.getFeeder());
    if (existing.session() != group.getSession() || existing.session() == 0) {
      return GroupResult.newBuilder().setRefusal(fenced(existing)).build();
    }
    GroupResult.Builder result = GroupResult.newBuilder();
    if (group.getFirstSequence() > existing.last() + 1) {
      return result.setRefusal(refusal(Refusal.Code.GAP)).setLastSequence(existing.last()).build();
    }
    SourceState sourceState = sources.computeIfAbsent(group.getSource(), this::addSource);
    String feeder = name(sourceState.id, group.getFeeder());
    long sequence = group.getFirstSequence();
    for (int i = 0; i < group.getItemsCount(); i++, sequence++) {
      Feeder now = feeder(group.getSource(), group.getFeeder());
      ItemResult.Builder outcome;
      if (sequence <= now.last()) {
        outcome = ItemResult.newBuilder().setOutcome(ItemResult.Outcome.SEEN_BEFORE);
      } else {
        feeders.put(
            feeder,
            new Feeder(now.epoch(), now.session(), sequence, now.syncOpen(), now.syncGeneration()));
        outcome = item(group.getItems(i), sourceState, feeder, sequence);
      }
      if (outcome != null) {
        result.addItems(outcome.setIndex(i));
      }
    }
    return result.setLastSequence(feeder(group.getSource(), group.getFeeder()).last()).build();
  }

  private ItemResult.@Nullable Builder item(
      Item item, SourceState sourceState, String feeder, long sequence) {
    Feeder existing = feeders.getOrDefault(feeder, new Feeder(0, 0, 0, false, 0));
    sourceState.lastItemMillis = clusterTimeMillis;
    switch (item.getKindCase()) {
      case EXCHANGE -> {
        return model.exchange(
            item.getExchange(),
            new ApplyModelState.Origin(
                sourceState.id, sourceState.generation, feeder, sequence, now()));
      }
      case BEGIN_SYNC -> {
        sourceState.generation++;
        feeders.put(
            feeder,
            new Feeder(
                existing.epoch(), existing.session(), sequence, true, sourceState.generation));
      }
      case END_SYNC -> {
        if (!existing.syncOpen()) {
          return ItemResult.newBuilder()
              .setOutcome(ItemResult.Outcome.REJECTED)
              .setReason(RejectReason.NO_SYNC_OPEN_VALUE);
        }
        feeders.put(
            feeder,
            new Feeder(
                existing.epoch(), existing.session(), sequence, false, existing.syncGeneration()));
        sweeps.remove(sourceState.id);
        sweeps.put(sourceState.id, existing.syncGeneration());
      }
      case ALIVE -> sourceState.follows = true;
      case VOID, UNCHANGED, COVERAGE, KIND_NOT_SET -> {}
    }
    return null;
  }

  private void purge(Predicate<LeaseKey> stays) {
    Set<String> silent = new TreeSet<>();
    for (SourceState source : sources.values()) {
      if (source.follows && clusterTimeMillis - source.lastItemMillis > 1_000 * SILENT_AFTER) {
        silent.add(source.id);
      }
    }
    jobs.purge(now() - RETAIN, silent, stays);
  }

  private void removeSource(String source, Result.Builder result) {
    SourceState removedSource = sources.remove(source);
    if (removedSource == null) {
      result.setRefusal(refusal(Refusal.Code.NOT_FOUND));
      return;
    }
    removed.add(removedSource.id);
    model.sourceNames().remove(removedSource.id);
    feeders.keySet().removeIf(feeder -> feeder.startsWith(removedSource.id + "/"));
    jobs.remove(removedSource.id, now());
    result.setSource(SourceResult.getDefaultInstance());
  }

  private void putLink(
      PutLink put, Function<LeaseKey, Optional<BindingKey>> stored, Result.Builder result) {
    Link requested = put.getLink();
    Link existing = model.links().byName().get(requested.getName());
    long version = existing == null ? 0 : existing.getVersion();
    if (put.hasExpectedVersion() && put.getExpectedVersion() != version) {
      result.setRefusal(refusal(Refusal.Code.VERSION_MISMATCH));
      return;
    }
    for (Link other : model.links().all()) {
      for (SourceSubnet subnet : requested.getSubnetsList()) {
        if (!other.getName().equals(requested.getName())
            && other.getSubnetsList().contains(subnet)) {
          result.setRefusal(refusal(Refusal.Code.CONFLICT));
          return;
        }
      }
    }
    int id = existing == null ? ++lastLinkId : existing.getId();
    Link link = requested.toBuilder().setId(id).setVersion(version + 1).build();
    Map<String, Link> changed = new TreeMap<>(model.links().byName());
    changed.put(link.getName(), link);
    boolean isSame =
        existing != null
            && link.toBuilder()
                .clearVersion()
                .build()
                .equals(existing.toBuilder().clearVersion().build());
    if (isSame) {
      model.replaceLinks(changed);
    } else {
      changeLink(id, changed, stored);
    }
    result.setLink(LinkResult.newBuilder().setLink(link));
  }

  private void deleteLink(
      String name, Function<LeaseKey, Optional<BindingKey>> stored, Result.Builder result) {
    Map<String, Link> changed = new TreeMap<>(model.links().byName());
    Link existing = changed.remove(name);
    if (existing == null) {
      result.setRefusal(refusal(Refusal.Code.NOT_FOUND));
      return;
    }
    changeLink(existing.getId(), changed, stored);
    result.setLink(LinkResult.newBuilder().setLink(existing));
  }

  // The store scans only the links that a change affects, so a lease whose link no rule
  // selected before the change may stay there.
  private void changeLink(
      int id, Map<String, Link> after, Function<LeaseKey, Optional<BindingKey>> stored) {
    Set<LeaseKey> misplaced = rehoming.misplaced(id);
    model.replaceLinks(after);
    rehoming.rehomeAll(
        id,
        key ->
            misplaced.contains(key)
                && stored
                    .apply(key)
                    .equals(
                        Optional.ofNullable(model.leases().get(key))
                            .map(ApplyModelState.ModelLease::binding)),
        now());
  }

  /** Removes the parts of a result that the model does not predict. */
  static Result normalize(Result result) {
    Result.Builder normalized = result.toBuilder().clearStep();
    if (normalized.hasRefusal()) {
      normalized.getRefusalBuilder().clearMessage();
    }
    if (normalized.hasLink()) {
      normalized.getLinkBuilder().clearJob().clearBindingsMoved();
    }
    if (normalized.hasSource()) {
      normalized.getSourceBuilder().clearJob();
    }
    if (normalized.hasApply()) {
      for (GroupResult.Builder group : normalized.getApplyBuilder().getGroupsBuilderList()) {
        if (group.hasRefusal()) {
          group.getRefusalBuilder().clearMessage();
        }
        group.getItemsBuilderList().forEach(ItemResult.Builder::clearMessage);
      }
    }
    return normalized.build();
  }
}
