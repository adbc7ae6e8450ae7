package bindery.routes;

import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.wire.ClientData;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Receives the bulk answers and changes that describe a relay's delegated prefixes. Answers come
 * from one thread, and changes concurrently from the subscription threads. A lease with lifetimes
 * of 0 has ended or left the subject.
 */
interface DelegationReceiver {
  /** Forgets all subjects except these. */
  void retain(Set<QuerySubject> subjects);

  void beginRound();

  /**
   * Receives one binding of a bulk answer.
   *
   * @param isFromFallback whether another server than a node sent it
   */
  void onAnswer(QuerySubject subject, ClientData data, boolean isFromFallback);

  /**
   * Ends a round of bulk queries.
   *
   * @param complete the subjects for which all bindings were received
   * @param byFallback the subjects that another server than a node answered
   * @param unanswered the subjects whose query failed
   * @return false if the answers may have overwritten newer changes, which must be requested again
   */
  boolean endRound(
      Set<QuerySubject> complete, Set<QuerySubject> byFallback, Set<QuerySubject> unanswered);

  /** Returns the prefixes of these subjects that have a route, but that a fallback server omits. */
  Set<Ipv6Prefix> omittedByFallback(Set<QuerySubject> subjects);

  /** Receives the binding that a fallback server has for the first address of an omitted prefix. */
  void onHolder(Ipv6Prefix prefix, ClientData data);

  /**
   * Removes the routes that complete answers did not contain.
   *
   * @param isCovered whether the answers so far cover all clients behind an interface
   * @param isFullScope whether the last round queried all subjects
   */
  void removeMissing(Predicate<String> isCovered, boolean isFullScope);

  /** Receives a change from the subscription of one subject. */
  void onChange(QuerySubject subject, ClientData data);

  /**
   * Receives a change from the subscription to all bindings.
   *
   * @param subject empty if the binding belongs to no subject, as far as its data shows
   */
  void onSharedChange(Optional<QuerySubject> subject, ClientData data);

  /** Returns and clears the subjects whose changes were contradictory and need a bulk query. */
  Set<QuerySubject> takeInconsistent();

  /** Returns those of the links that have prefixes, or routes from an earlier run. */
  Set<QuerySubject> withRoutes(Set<QuerySubject> links, InterfaceSnapshot host);

  /** Reports that no server answers. All routes are kept. */
  void onUnavailable(String reason);
}
