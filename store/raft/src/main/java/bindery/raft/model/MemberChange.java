package bindery.raft.model;

import bindery.peer.v1.Newcomer;
import bindery.peer.v1.ReconfigureRequest;
import bindery.peer.v1.Replacement;

/** Describes a requested membership change or leadership transfer. */
public sealed interface MemberChange {
  /**
   * Adds a node as a learner. It must already be running with an empty data directory, waiting to
   * join.
   *
   * @param address its Raft endpoint
   */
  record Add(String name, String address) implements MemberChange {}

  /** Promotes a caught-up learner to a voter. */
  record Promote(String name) implements MemberChange {}

  /** Removes a member other than the leader. */
  record Remove(String name) implements MemberChange {}

  /**
   * Replaces a voter with another node, which is first added as a learner unless it is one.
   *
   * @param name the voter to remove
   * @param newName a new name, or a learner's
   * @param address the new node's Raft endpoint
   */
  record Replace(String name, String newName, String address) implements MemberChange {}

  /**
   * Transfers leadership to another voter.
   *
   * @param successor its name, or empty for the most up-to-date voter
   */
  record MoveLeader(String successor) implements MemberChange {}

  default ReconfigureRequest.Builder toRequest() {
    ReconfigureRequest.Builder request = ReconfigureRequest.newBuilder();
    if (this instanceof Add add) {
      return request.setAdd(newcomer(add.name(), add.address()));
    }
    if (this instanceof Promote promote) {
      return request.setPromote(promote.name());
    }
    if (this instanceof Remove remove) {
      return request.setRemove(remove.name());
    }
    if (this instanceof Replace replace) {
      return request.setReplace(
          Replacement.newBuilder()
              .setName(replace.name())
              .setNewcomer(newcomer(replace.newName(), replace.address())));
    }
    return request.setMoveLeader(((MoveLeader) this).successor());
  }

  private static Newcomer newcomer(String name, String address) {
    return Newcomer.newBuilder().setName(name).setAddress(address).build();
  }
}
