package bindery.routes;

import bindery.model.Ipv6Prefix;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the prefixes that have one kind of problem, so that each is logged once. Not thread-safe.
 */
final class PrefixWarnings {
  private static final int REPORTED_MAX = 10;

  private final Set<Ipv6Prefix> prefixes = new HashSet<>();
  private final Map<Ipv6Prefix, String> unreported = new LinkedHashMap<>();

  void add(Ipv6Prefix prefix, String detail) {
    if (prefixes.add(prefix)) {
      report(prefix, detail);
    }
  }

  /** Reports a prefix without tracking it. */
  void report(Ipv6Prefix prefix, String detail) {
    if (unreported.size() < REPORTED_MAX) {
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

  /** Returns the first prefixes that were added since the last call, each with its detail. */
  List<String> takeUnreported() {
    List<String> lines =
        unreported.entrySet().stream()
            .map(entry -> entry.getKey() + " (" + entry.getValue() + ")")
            .toList();
    unreported.clear();
    return lines;
  }
}
