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
import bindery.log.v1.Step;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.apply.job.JobLimits;
import bindery.v1.RejectReason;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies log entries to an {@link ApplyModel} and predicts their results, modelling sessions,
 * sequence numbers and link changes.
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
  private final ApplyModelJobs jobs;
  private final boolean isSplit;
  private final Set<Duid> rehomed = new TreeSet<>();
  private long clusterTimeMillis;
  private int lastLinkId;

  ApplyModelMachine(JobLimits limits) {
    this(limits, false);
  }

  /**
   * Creates the machine.
   *
   * @param isSplit true if each item of an entry is written separately
   */
  ApplyModelMachine(JobLimits limits, boolean isSplit) {
    jobs = new ApplyModelJobs(model, limits);
    this.isSplit = isSplit;
  }

  /** Returns the first entry of every history. */
  static Command.Builder settings() {
    return Command.newBuilder()
        .setSetCluster(
            SetCluster.newBuilder()
                .setSettings(
                    Settings.newBuilder()
                        .setRetainEndedSeconds(RETAIN)
                        .setSourceSilentAfterSeconds(SILENT_AFTER)
                        .setSweepLimitPermille(ApplyModelJobs.SWEEP_PERMILLE)));
  }

  ApplyModelJobs jobs() {
    return jobs;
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

  /** Returns the expected result of the entry, without messages. */
  Result apply(long index, Command command) {
    return apply(index, command, key -> false);
  }

  /**
   * Returns the expected result.
   *
   * @param stays tests whether the store kept a lease that the purge may keep
   */
  Result apply(long index, Command command, Predicate<LeaseKey> stays) {
    clusterTimeMillis = Math.max(clusterTimeMillis, command.getProposedAtMillis());
    rehomed.clear();
    Result.Builder result =
        Result.newBuilder().setRevision(index).setClusterTimeMillis(clusterTimeMillis);
    switch (command.getKindCase()) {
      case OPEN_SESSION -> open(index, command.getOpenSession(), result);
      case APPLY -> {
        ApplyResult.Builder groups = ApplyResult.newBuilder();
        command.getApply().getGroupsList().forEach(group -> groups.addGroups(group(group)));
        result.setApply(groups);
      }
      case PUT_LINK -> putLink(command.getPutLink(), result);
      case DELETE_LINK -> deleteLink(command.getDeleteLink().getName(), result);
      case BARRIER, SKIPPED -> {}
      case STEP -> step(command.getStep(), stays, result);
      case ACCEPT_SWEEP -> acceptSweep(command.getAcceptSweep().getSource(), result);
      // otherwise it carries settings()
      case SET_CLUSTER -> setLevel(command.getSetCluster().getLevel());
      case REMOVE_SOURCE -> removeSource(command.getRemoveSource().getSource(), result);
      case CHANGE_LINKS, REMOVE_FEEDER, FORCE_RESYNC, REPORT_FINDINGS, KIND_NOT_SET ->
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
        if (jobs.isRehoming() && !model.isRejected(item.getExchange())) {
          if (isSplit) {
            rehomed.clear();
          }
          model.affectedClients(item.getExchange()).stream()
              .filter(rehomed::add) // once per write
              .forEach(client -> jobs.rehomeClient(client, now()));
        }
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
        jobs.sweep(sourceState.id, existing.syncGeneration());
      }
      case ALIVE -> sourceState.follows = true;
      case VOID, UNCHANGED, COVERAGE, KIND_NOT_SET -> {}
    }
    return null;
  }

  private void step(Step step, Predicate<LeaseKey> stays, Result.Builder result) {
    if (step.getJob() == 0) {
      Set<String> silent = new TreeSet<>();
      sources
          .values()
          .forEach(
              sourceState -> {
                if (sourceState.follows
                    && clusterTimeMillis - sourceState.lastItemMillis > 1_000 * SILENT_AFTER) {
                  silent.add(sourceState.id);
                }
              });
      jobs.purge(now() - RETAIN, silent, stays);
      return; // the model does not predict the purge's row counts
    }
    result.setStep(jobs.step(step, now()));
  }

  private void acceptSweep(String source, Result.Builder result) {
    SourceResult accepted = jobs.accept(source(source), now());
    if (accepted == null) {
      result.setRefusal(refusal(Refusal.Code.NOT_FOUND));
    } else {
      result.setSource(accepted);
    }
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
    result.setSource(jobs.remove(removedSource.id, now()));
  }

  private void setLevel(int level) {
    if (level >= 2 && model.links().isSubnetFirst()) {
      model.resolveSubnetsLast();
      if (!model.links().all().isEmpty()) {
        jobs.rehome(LinkResult.newBuilder(), Set.of(), now());
      }
    }
  }

  private void putLink(PutLink put, Result.Builder result) {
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
    model.replaceLinks(changed);
    LinkResult.Builder outcome = LinkResult.newBuilder().setLink(link);
    if (!isSame) {
      jobs.rehome(outcome, Set.of(id), now());
    }
    result.setLink(outcome);
  }

  private void deleteLink(String name, Result.Builder result) {
    Map<String, Link> changed = new TreeMap<>(model.links().byName());
    Link existing = changed.remove(name);
    if (existing == null) {
      result.setRefusal(refusal(Refusal.Code.NOT_FOUND));
      return;
    }
    model.replaceLinks(changed);
    LinkResult.Builder outcome = LinkResult.newBuilder().setLink(existing);
    jobs.rehome(outcome, Set.of(existing.getId()), now());
    result.setLink(outcome);
  }

  /** Removes the parts of a result that the model does not predict. */
  static Result normalize(Result result, boolean isPurge) {
    Result.Builder normalized = result.toBuilder();
    if (normalized.hasRefusal()) {
      normalized.getRefusalBuilder().clearMessage();
    }
    if (normalized.hasStep() && normalized.getStep().getTaken() && isPurge) {
      normalized.clearStep();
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
