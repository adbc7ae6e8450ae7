package bindery.raft;

import bindery.raft.checkpoint.CheckpointFetcher;
import bindery.raft.model.FatalErrorReporter;
import bindery.raft.propose.ProposalDispatcher;
import bindery.raft.ratis.BindingStateMachine;
import bindery.raft.storage.KnownMembers;
import bindery.store.BindingStore;
import bindery.store.model.AppliedIndex;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Forwards state machine events to the replica's other components, on Ratis's threads. */
final class RatisEventDispatcher implements BindingStateMachine.Listener {
  private final BindingStore store;
  private final CheckpointFetcher checkpointFetcher;
  private final KnownMembers knownMembers;
  private final FatalErrorReporter fatal;
  private final LongAdder leaderChanges = new LongAdder();
  private volatile @Nullable ProposalDispatcher proposer;
  private volatile @Nullable Housekeeping housekeeping;

  RatisEventDispatcher(
      BindingStore store,
      CheckpointFetcher checkpointFetcher,
      KnownMembers knownMembers,
      FatalErrorReporter fatal) {
    this.store = store;
    this.checkpointFetcher = checkpointFetcher;
    this.knownMembers = knownMembers;
    this.fatal = fatal;
  }

  /** Attaches the components that are created after the state machine. */
  void attach(ProposalDispatcher newProposer, Housekeeping newHousekeeping) {
    proposer = newProposer;
    housekeeping = newHousekeeping;
  }

  @Override
  public void onLeaderReady() {
    runHousekeeping();
    notifyProposer();
  }

  @Override
  public void onLeaderChanged() {
    leaderChanges.increment();
    notifyProposer();
  }

  long leaderChanges() {
    return leaderChanges.sum();
  }

  private void runHousekeeping() {
    Housekeeping current = housekeeping;
    if (current != null) {
      current.runNow();
    }
  }

  private void notifyProposer() {
    ProposalDispatcher current = proposer;
    if (current != null) {
      current.leaderChanged();
    }
  }

  @Override
  public void onShutdown() {
    runHousekeeping();
  }

  @Override
  public void onMembersChanged(Set<String> names) {
    try {
      knownMembers.retain(names);
    } catch (IOException e) {
      fatal.report("cannot write the list of known members to disk", e);
    }
  }

  @Override
  public CompletableFuture<AppliedIndex> onCheckpointNeeded(String leader, long minIndex) {
    return checkpointFetcher.fetchAsync(leader, minIndex);
  }

  @Override
  public void onInstallCheckpoint() throws IOException {
    checkpointFetcher.install(store);
    runHousekeeping(); // the checkpoint may have a newer list of members
  }
}
