package bindery.deploy.fault;

/**
 * Enumerates the network and slowness failures of {@link PartialFailureRun}, in which all three
 * processes keep running.
 */
enum PartialFailure {
  /** Connections to the leader's Raft port are dropped. The leader's own connections work. */
  LEADER_PORT_BLOCKED,
  /** Packets between the leader and one follower are dropped. Both reach the third node. */
  LEADER_LINK_CUT,
  /** Packets between the followers are dropped. No node is better connected than the leader. */
  FOLLOWER_LINK_CUT,
  /** A follower is isolated for a minute, so that it needs a checkpoint when it returns. */
  FOLLOWER_ISOLATED,
  /** The leader is isolated for a minute, and returns as a follower. */
  LEADER_ISOLATED,
  /** The leader is cut off for 32 s, {@code -Dfault.cuts} times. Each time it must rejoin. */
  LEADER_CUT_REPEATEDLY,
  /** A follower's disk completes no write: several times briefly, and then for a minute. */
  FOLLOWER_DISK_STALLED,
  /** A follower with a small heap applies entries at a tenth of its speed during a bulk feed. */
  SLOW_FOLLOWER
}
