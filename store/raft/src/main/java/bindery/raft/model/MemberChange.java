package bindery.raft.model;

import bindery.peer.v1.Newcomer;
import bindery.peer.v1.ReconfigureRequest;
import bindery.peer.v1.Replacement;

/** Describes a requested membership change or leadership transfer. */
public sealed interface MemberChange {
  /**
   * Adds the node at a Raft address as a learner. It must already be running with an empty data
   * directory, waiting to join.
   */
  record Add(String name, String address) implements MemberChange {}

  /** Promotes a caught-up learner to a voter. */
  record Promote(String name) implements MemberChange {}

  /** Removes a member other than the leader. */
  record Remove(String name) implements MemberChange {}

  /**
   * Replaces the voter {@code name} with the node {@code newName} at the given Raft address. That
   * node is either a learner, or has a new name and is first added as one.
   */
  record Replace(String name, String newName, String address) implements MemberChange {}

  /** Transfers leadership to a voter, or to the most up-to-date one if the name is empty. */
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
