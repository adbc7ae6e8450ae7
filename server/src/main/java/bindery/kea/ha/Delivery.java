package bindery.kea.ha;

import java.util.Map;
import java.util.Set;

/**
 * What a caller of {@link LiveFeed} is told of its items.
 *
 * @param rejects why some were rejected, by their place in what was given
 * @param stale those of which the cluster held something already that was no older, likewise
 * @param overLimit the rejects whose client exceeds a limit of the cluster, likewise
 */
record Delivery(
    Fate fate, Map<Integer, String> rejects, Set<Integer> stale, Set<Integer> overLimit) {
  Delivery {
    rejects = Map.copyOf(rejects);
    stale = Set.copyOf(stale);
    overLimit = Set.copyOf(overLimit);
  }

  /** Of items of which nothing more is known. */
  static Delivery of(Fate fate) {
    return new Delivery(fate, Map.of(), Set.of(), Set.of());
  }

  /** Whether the cluster learned something by each of them. */
  boolean isNews() {
    return fate == Fate.COMMITTED && rejects.isEmpty() && stale.isEmpty();
  }

  /** What became of items. */
  enum Fate {
    /** They are committed, save those rejected. */
    COMMITTED,
    /** They are taken, but not committed yet. */
    LATE,
    /** Some or all are not taken. */
    NOT_TAKEN
  }
}
