package bindery.raft.model;

import bindery.base.Member;
import bindery.peer.v1.NodeReport;
import bindery.store.model.AppliedIndex;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Describes a node's Raft state and its view of the other members at one moment.
 *
 * @param term the current term; 0 if not serving
 * @param leader the leader's name; empty if unknown
 * @param committedIndex the highest index known to be committed; -1 if not serving
 * @param snapshotIndex the last entry that is flushed to the store
 * @param logStartIndex the first index in the log
 * @param logBytes the size of the log on disk
 * @param barrierAgeMillis the time since the last successful barrier was sent; -1 if none yet
 * @param clockOffsetMillis the wall clock minus the lower median of the members' clocks; 0 if the
 *     node is alone or has not reached a majority within 10 s
 * @param isWaitingToJoin whether the node has no data, and no leader has contacted it; {@code
 *     members} then comes from its configuration file
 */
public record ReplicaStatus(
    Role role,
    long term,
    String leader,
    AppliedIndex applied,
    long committedIndex,
    ApplyLag applyLag,
    long snapshotIndex,
    long logStartIndex,
    long logBytes,
    long barrierAgeMillis,
    long clockOffsetMillis,
    Disk disk,
    List<MemberStatus> members,
    boolean isWaitingToJoin) {
  private static final long CLOCK_SKEW_MILLIS = 2_000;

  public ReplicaStatus {
    members = List.copyOf(members);
  }

  /** Returns whether an offset from the median counts as clock skew: 2 s or more. */
  public static boolean isClockSkewed(long offsetMillis) {
    return Math.abs(offsetMillis) >= CLOCK_SKEW_MILLIS;
  }

  /** A node's Raft role (Raft paper 5.1). */
  public enum Role {
    FOLLOWER,
    CANDIDATE,
    LEADER,
    /** Receives the log but does not vote. */
    LEARNER,
    /** Starting or stopping. */
    NOT_SERVING
  }

  /**
   * The health of a node's disk, from periodic test writes.
   *
   * @param syncMillis the duration of the last write and fsync, or of the running one
   * @param usableBytes the free space for the data directory; -1 before the first probe
   * @param problem a sentence that describes the problem; empty if healthy
   */
  public record Disk(long syncMillis, long usableBytes, String problem) {}

  /**
   * A member as this node sees it.
   *
   * @param matchIndex the index that it has acknowledged; 0 unless this node leads
   * @param appliedIndex as of its last heartbeat reply; -1 if unknown
   * @param lastSeenMillis the time since that reply; -1 if unknown
   * @param clockOffsetMillis its wall clock minus the lower median of the members' clocks; empty if
   *     it has not replied within 10 s, and always present for this node
   * @param self whether it is this node
   * @param report from its last heartbeat reply, or the one that this node last published; empty if
   *     it has never replied
   */
  public record MemberStatus(
      Member member,
      long matchIndex,
      long appliedIndex,
      long lastSeenMillis,
      OptionalLong clockOffsetMillis,
      boolean self,
      Optional<NodeReport> report) {}
}
