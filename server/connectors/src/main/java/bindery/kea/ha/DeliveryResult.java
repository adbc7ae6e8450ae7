package bindery.kea.ha;

import bindery.v1.Conflict;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reports whether the items submitted to {@link HaFeed} were committed, and which were rejected or
 * stale. Items are identified by their index in the submitted list.
 *
 * @param rejects the reason for each rejected item
 * @param stale items for which the cluster already had data at least as new
 * @param overLimit rejected items whose client exceeds a cluster limit
 * @param conflicts the leases to compare with Kea
 */
record DeliveryResult(
    State state,
    Map<Integer, String> rejects,
    Set<Integer> stale,
    Set<Integer> overLimit,
    List<Conflict> conflicts) {
  DeliveryResult {
    rejects = Map.copyOf(rejects);
    stale = Set.copyOf(stale);
    overLimit = Set.copyOf(overLimit);
    conflicts = List.copyOf(conflicts);
  }

  static DeliveryResult of(State state) {
    return new DeliveryResult(state, Map.of(), Set.of(), Set.of(), List.of());
  }

  /** Returns whether every item was committed and was new to the cluster. */
  boolean isAllNew() {
    return state == State.COMMITTED && rejects.isEmpty() && stale.isEmpty();
  }

  /** The state of the items when the caller gets its result. The names are metric labels. */
  enum State {
    /** Committed, except for the rejected items. */
    COMMITTED,
    /** Queued, but not known to be committed. */
    LATE,
    /** Some or all items could not be queued. */
    NOT_TAKEN
  }
}
