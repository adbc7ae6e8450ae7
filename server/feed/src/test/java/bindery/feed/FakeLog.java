package bindery.feed;

import bindery.log.v1.ApplyResult;
import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.OpenResult;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Refusal;
import bindery.log.v1.Result;
import bindery.raft.model.ProposalException;
import bindery.raft.model.ProposalPriority;
import bindery.v1.RejectReason;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a single-member Raft log in memory that enforces only fencing, gap detection and
 * deduplication. It can hold entries back and fail them on demand. An exchange on link {@code
 * nowhere} is rejected, and one on link {@code old} is stale.
 */
final class FakeLog implements PriorityProposer {
  /** A failure to inject, and whether the entry is applied anyway. */
  record InjectedFailure(ProposalException.Kind kind, boolean applied) {}

  private record PendingProposal(Command command, CompletableFuture<Result> result) {}

  private static final class FeederState {
    long epoch;
    long session;
    long last;
  }

  private final Map<String, FeederState> feeders = new HashMap<>();
  private final Map<String, List<Item>> applied = new HashMap<>();
  private final List<Command> entries = new ArrayList<>();
  private final List<ProposalPriority> priorities = new ArrayList<>();
  private final Deque<InjectedFailure> failures = new ArrayDeque<>();
  private final Deque<PendingProposal> held = new ArrayDeque<>();
  private boolean holding;
  private long revision;
  private long sessions;
  private ByteString incarnation = ByteString.copyFrom(new byte[16]);

  @Override
  public CompletableFuture<Result> propose(Command command, ProposalPriority priority) {
    PendingProposal proposed = new PendingProposal(command, new CompletableFuture<>());
    synchronized (this) {
      if (command.hasApply()) {
        entries.add(command);
        priorities.add(priority);
        if (holding) {
          held.add(proposed);
          return proposed.result();
        }
      }
    }
    perform(proposed);
    return proposed.result();
  }

  private void perform(PendingProposal proposed) {
    Result result = null;
    InjectedFailure failure;
    synchronized (this) {
      failure = proposed.command().hasApply() ? failures.poll() : null;
      if (failure == null || failure.applied()) {
        result = apply(proposed.command());
      }
    }
    if (failure != null) {
      proposed
          .result()
          .completeExceptionally(new ProposalException(failure.kind(), "a test's fault"));
    } else {
      proposed.result().complete(result);
    }
  }

  private Result apply(Command command) {
    revision++;
    Result.Builder result = Result.newBuilder().setRevision(revision);
    if (command.hasOpenSession()) {
      open(command.getOpenSession(), result);
    } else {
      ApplyResult.Builder groups = ApplyResult.newBuilder();
      command.getApply().getGroupsList().forEach(group -> groups.addGroups(apply(group)));
      result.setApply(groups);
    }
    return result.build();
  }

  private void open(OpenSession open, Result.Builder result) {
    String name = open.getSource() + "/" + open.getFeeder();
    FeederState state = feeders.computeIfAbsent(name, n -> new FeederState());
    if (open.getEpoch() < state.epoch) {
      result.setRefusal(
          Refusal.newBuilder().setCode(Refusal.Code.FENCED).setHeldEpoch(state.epoch));
      return;
    }
    if (open.getEpoch() > state.epoch) {
      state.epoch = open.getEpoch();
      state.last = 0;
    }
    state.session = ++sessions;
    result.setOpen(
        OpenResult.newBuilder()
            .setSession(state.session)
            .setLastSequence(state.last)
            .setIncarnation(incarnation));
  }

  private GroupResult apply(Group group) {
    String name = group.getSource() + "/" + group.getFeeder();
    FeederState state = feeders.computeIfAbsent(name, n -> new FeederState());
    GroupResult.Builder result = GroupResult.newBuilder();
    if (group.getSession() != state.session) {
      return result
          .setRefusal(Refusal.newBuilder().setCode(Refusal.Code.FENCED).setHeldEpoch(state.epoch))
          .build();
    }
    if (group.getFirstSequence() > state.last + 1) {
      return result.setRefusal(Refusal.newBuilder().setCode(Refusal.Code.GAP)).build();
    }
    for (int i = 0; i < group.getItemsCount(); i++) {
      Item item = group.getItems(i);
      if (group.getFirstSequence() + i <= state.last) {
        result.addItems(
            ItemResult.newBuilder().setIndex(i).setOutcome(ItemResult.Outcome.SEEN_BEFORE));
        continue;
      }
      state.last = group.getFirstSequence() + i;
      applied.computeIfAbsent(name, n -> new ArrayList<>()).add(item);
      switch (item.getExchange().getLink()) {
        case "nowhere" ->
            result.addItems(
                ItemResult.newBuilder()
                    .setIndex(i)
                    .setOutcome(ItemResult.Outcome.REJECTED)
                    .setReason(RejectReason.UNKNOWN_LINK_VALUE)
                    .setMessage("no link nowhere"));
        case "old" ->
            result.addItems(
                ItemResult.newBuilder()
                    .setIndex(i)
                    .setOutcome(ItemResult.Outcome.STALE)
                    .addStaleLeases(0)
                    .setNewerCltt(7));
        default -> {}
      }
    }
    return result.setLastSequence(state.last).build();
  }

  /** Holds back entries with items until {@link #release}. */
  synchronized void hold() {
    holding = true;
  }

  /** Applies the held entries in order and stops holding. */
  void release() {
    synchronized (this) {
      holding = false;
    }
    for (PendingProposal next = next(); next != null; next = next()) {
      perform(next);
    }
  }

  private synchronized @Nullable PendingProposal next() {
    return held.poll();
  }

  /** Fails the next entries with items, one per argument. */
  synchronized void fail(InjectedFailure... next) {
    failures.addAll(List.of(next));
  }

  /** Simulates a restore: assigns a new incarnation and forgets all feeders. */
  synchronized void restore() {
    assignIncarnation();
    feeders.clear();
  }

  /** Simulates a cluster that is not bootstrapped yet. */
  synchronized void clearIncarnation() {
    incarnation = ByteString.EMPTY;
  }

  /** Assigns an incarnation that differs from the initial one. */
  synchronized void assignIncarnation() {
    incarnation = ByteString.copyFrom(new byte[15]).concat(ByteString.copyFrom(new byte[] {1}));
  }

  /** Returns a feeder's applied items in order. */
  synchronized List<Item> applied(String sourceAndFeeder) {
    return List.copyOf(applied.getOrDefault(sourceAndFeeder, List.of()));
  }

  /** Returns the proposed entries that contain items. */
  synchronized List<Command> entries() {
    return List.copyOf(entries);
  }

  /** Returns the priority of each of the {@link #entries}. */
  synchronized List<ProposalPriority> priorities() {
    return List.copyOf(priorities);
  }

  synchronized int heldEntries() {
    return held.size();
  }

  /** Returns the number of sessions opened. */
  synchronized long sessions() {
    return sessions;
  }
}
