package bindery.kea.ha.feed;

import bindery.feeder.ItemOutcome;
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
 * @param skipped rejected items that leave a resync complete; see {@link ItemOutcome#isSkipped}
 * @param conflicts the leases to compare with Kea
 */
public record DeliveryResult(
    State state,
    Map<Integer, String> rejects,
    Set<Integer> stale,
    Set<Integer> skipped,
    List<Conflict> conflicts) {
  public DeliveryResult {
    rejects = Map.copyOf(rejects);
    stale = Set.copyOf(stale);
    skipped = Set.copyOf(skipped);
    conflicts = List.copyOf(conflicts);
  }

  public static DeliveryResult of(State state) {
    return new DeliveryResult(state, Map.of(), Set.of(), Set.of(), List.of());
  }

  /** Returns whether every item was committed and was new to the cluster. */
  public boolean isAllNew() {
    return state == State.COMMITTED && rejects.isEmpty() && stale.isEmpty();
  }

  /** The state of the items when the caller gets its result. The names are metric labels. */
  public enum State {
    /** Committed, except for the rejected items. */
    COMMITTED,
    /** Queued, but not known to be committed. */
    LATE,
    /** Some or all items could not be queued. */
    NOT_TAKEN
  }
}
