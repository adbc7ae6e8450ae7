package bindery.raft;

import bindery.raft.checkpoint.CheckpointFetcher;
import bindery.raft.member.LeaderStepDown;
import bindery.raft.model.FatalErrorReporter;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.RatisServer;
import bindery.raft.task.ReplicationStallDetector;
import bindery.store.BindingStore;
import java.util.Set;

/** Acts on stalled replication. Confined to the housekeeping thread. */
final class StallTasks {
  private final ReplicationStallDetector stallDetector;
  private final RatisServer ratis;
  private final Peers peers;
  private final BindingStore store;
  private final CheckpointFetcher fetcher;
  private final LocalMembership membership;
  private final LeaderStepDown stepDown;
  private final FatalErrorReporter fatal;

  StallTasks(
      ReplicationStallDetector stallDetector,
      RatisServer ratis,
      Peers peers,
      BindingStore store,
      CheckpointFetcher fetcher,
      LocalMembership membership,
      LeaderStepDown stepDown,
      FatalErrorReporter fatal) {
    this.stallDetector = stallDetector;
    this.ratis = ratis;
    this.peers = peers;
    this.store = store;
    this.fetcher = fetcher;
    this.membership = membership;
    this.stepDown = stepDown;
    this.fatal = fatal;
  }

  /** Forces a restart with a fatal error if this node applies nothing while others advance. */
  void exitIfStalled() {
    long applied = store.applied().index();
    // A node that is waiting to join makes no progress either.
    if (membership.isMember()
        && stallDetector.isLocalStalled(
            peers.others(), applied, fetcher.isInProgress(), System.nanoTime())) {
      fatal.report(
          "this node's applied index has been stuck at "
              + applied
              + " for 2 minutes while other members advanced; exiting so that the service manager"
              + " restarts this node");
    }
  }

  /** Transfers leadership if replication to some members has stalled under this leader. */
  void stepDownIfMembersStall() {
    if (!ratis.isLeaderReady()) {
      stallDetector.reset();
      return;
    }
    Set<String> stalled =
        stallDetector.findStalled(
            peers.otherVoters(), ratis.log().getLastCommittedIndex(), System.nanoTime());
    if (!stalled.isEmpty()) {
      stepDown.forStalledFollowers(stalled);
    }
  }
}
