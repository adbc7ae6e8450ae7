package bindery.routes;

import bindery.wire.ClientData;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Receives bulk answers from one thread, and changes from the threads of subscriptions at the same
 * time. A lease with lifetimes of 0 has ended or left the subject.
 */
interface DelegationReceiver {
  /** Forgets all subjects except these. */
  void retain(Set<Subject> subjects);

  /** Starts a round of bulk queries. */
  void beginRound();

  /** Receives a binding from a bulk answer. */
  void answered(Subject subject, ClientData data);

  /**
   * Ends a round of bulk queries.
   *
   * @param complete the subjects for which all bindings were received
   * @param unanswered the subjects whose query failed
   * @return false if the answers may have overwritten newer changes, which must be requested again
   */
  boolean endRound(Set<Subject> complete, Set<Subject> unanswered);

  /**
   * Removes the routes that complete answers did not contain.
   *
   * @param isCovered whether the answers so far cover all clients behind an interface
   * @param isWholeScope whether the last round queried all subjects
   */
  void complete(Predicate<String> isCovered, boolean isWholeScope);

  /** Receives a change from the subscription of one subject. */
  void changed(Subject subject, ClientData data);

  /**
   * Receives a change from the subscription to all bindings.
   *
   * @param subject empty if the binding belongs to no subject, as far as its data shows
   */
  void changedAnywhere(Optional<Subject> subject, ClientData data);

  /** Returns and forgets the subjects whose changes were contradictory and need a bulk query. */
  Set<Subject> takeDoubtful();

  /** Notes that no server answers. All routes stay. */
  void away(String reason);
}
