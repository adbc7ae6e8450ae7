package bindery.lookup;

import bindery.model.Duid;
import bindery.model.LeaseKey;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds what a {@link LeaseSearch} has found in one snapshot.
 *
 * @param keys all interpretations of the value
 * @param matchedKeys those that have found a lease or a period
 * @param stored the first stored leases that matched, and their clients
 * @param lastValidEnd when the last matching stored lease expires, in seconds since 2000
 */
record SearchMatches(
    List<SearchKey> keys,
    Set<SearchKey> matchedKeys,
    Map<LeaseKey, Duid> stored,
    long lastValidEnd) {

  /** Stands for the history of an address, which needs no search. */
  static final SearchMatches NONE =
      new SearchMatches(List.of(), Set.of(), Map.of(), Long.MIN_VALUE);

  /** Describes the interpretations that matched, in their order. */
  List<String> descriptions() {
    return keys.stream().filter(matchedKeys::contains).map(SearchKey::description).toList();
  }

  boolean isEmpty() {
    return matchedKeys.isEmpty();
  }

  /** Returns true if the value may be a line or relay, and has matched nothing else. */
  boolean dependsOnRelayData() {
    return keys.stream().anyMatch(SearchKey::needsRelayData)
        && matchedKeys.stream().allMatch(SearchKey::needsRelayData);
  }

  /** Returns true if a matching lease is live at that second since 2000. */
  boolean hasLiveLease(long now) {
    return lastValidEnd > now;
  }
}
