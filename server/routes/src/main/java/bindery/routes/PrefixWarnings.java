package bindery.routes;

import bindery.model.Ipv6Prefix;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Tracks the prefixes that have one kind of problem, so that each is logged once, and again if its
 * detail changes. Not thread-safe.
 */
final class PrefixWarnings {
  private static final int REPORTED_MAX = 10;

  // Holds a hash of each detail, because the texts would take too much memory.
  private final Map<Ipv6Prefix, Integer> prefixes = new HashMap<>();
  private final Map<Ipv6Prefix, String> unreported = new LinkedHashMap<>();

  /** Adds a prefix. With an empty detail, it is counted but not reported. */
  void add(Ipv6Prefix prefix, String detail) {
    Integer previous = prefixes.put(prefix, detail.hashCode());
    if (previous == null || previous != detail.hashCode()) {
      unreported.remove(prefix);
      report(prefix, detail);
    }
  }

  /** Reports a prefix without tracking it. */
  void report(Ipv6Prefix prefix, String detail) {
    if (!detail.isEmpty() && unreported.size() < REPORTED_MAX) {
      unreported.put(prefix, detail);
    }
  }

  void remove(Ipv6Prefix prefix) {
    prefixes.remove(prefix);
    unreported.remove(prefix);
  }

  int size() {
    return prefixes.size();
  }

  /**
   * Returns the first prefixes that were added since the last call. Prefixes with the same detail
   * share one element, which ends with that detail.
   */
  List<String> takeUnreported() {
    Map<String, StringJoiner> byDetail = new LinkedHashMap<>();
    unreported.forEach(
        (prefix, detail) ->
            byDetail
                .computeIfAbsent(detail, text -> new StringJoiner(", ", "", " (" + text + ")"))
                .add(prefix.toString()));
    unreported.clear();
    return byDetail.values().stream().map(StringJoiner::toString).toList();
  }
}
