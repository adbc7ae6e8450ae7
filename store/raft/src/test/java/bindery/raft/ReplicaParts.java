package bindery.raft;

import bindery.raft.checkpoint.CheckpointFetcher;
import bindery.raft.member.LeadershipTransfer;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.AppliedIndexWaiters;
import bindery.raft.ratis.RatisServer;
import bindery.raft.storage.CheckpointProvider;

/** Gives the tests of other packages the components of a replica. */
public final class ReplicaParts {
  public final Peers peers;
  public final PeerHeartbeats heartbeats;
  public final CheckpointFetcher checkpointFetcher;
  public final CheckpointProvider checkpoints;
  public final AppliedIndexWaiters waiters;
  public final RatisServer ratis;
  public final LeadershipTransfer leadershipTransfer;

  private ReplicaParts(ReplicaAssembly parts) {
    peers = parts.peers;
    heartbeats = parts.heartbeats;
    checkpointFetcher = parts.checkpointFetcher;
    checkpoints = parts.checkpoints;
    waiters = parts.waiters;
    ratis = parts.ratis;
    leadershipTransfer = parts.leadershipTransfer;
  }

  public static ReplicaParts of(Replica replica) {
    return new ReplicaParts(replica.parts());
  }
}
