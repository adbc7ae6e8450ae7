package bindery.raft.peer;

import bindery.peer.v1.MemberList;
import bindery.peer.v1.Progress;

/**
 * Compares the lists of members in two heartbeats. A member of version 2.0.0 sends no list, and
 * neither does a node whose Raft server has not started.
 */
public final class MemberLists {
  private MemberLists() {}

  /**
   * Returns whether a member lists other members than the leader, although each has applied the
   * entry of the other's list. So neither a lag nor the age of a heartbeat counts as a difference.
   */
  public static boolean differ(Progress leader, Progress member) {
    MemberList expected = leader.getMembers();
    MemberList found = member.getMembers();
    return leader.hasMembers()
        && member.hasMembers()
        && member.getAppliedIndex() >= expected.getIndex()
        && leader.getAppliedIndex() >= found.getIndex()
        && !(found.getVotersList().equals(expected.getVotersList())
            && found.getLearnersList().equals(expected.getLearnersList()));
  }

  /**
   * Returns whether a member that does not list this node proves its removal. That needs a
   * committed list that is not older than this node's. Without a list, the member is believed.
   */
  static boolean provesRemoval(String node, Progress own, Progress member) {
    MemberList theirs = member.getMembers();
    return !member.hasMembers()
        || (theirs.getIndex() >= own.getMembers().getIndex()
            && theirs.getIndex() <= member.getCommittedIndex()
            && !theirs.getVotersList().contains(node)
            && !theirs.getLearnersList().contains(node));
  }
}
