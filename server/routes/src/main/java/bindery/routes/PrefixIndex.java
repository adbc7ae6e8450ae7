package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds values by longest prefix match, with one hash lookup for each prefix length in use. One
 * thread fills it; after that, any thread may read it.
 */
final class PrefixIndex<T> {
  private final Map<Ipv6Prefix, List<T>> values = new HashMap<>();
  private final SortedSet<Integer> lengths = new TreeSet<>(Comparator.reverseOrder());

  /** Adds a value, unless it is the one that was last added for this prefix. */
  void add(Ipv6Prefix prefix, T value) {
    List<T> known = values.computeIfAbsent(prefix, key -> new ArrayList<>(1));
    if (known.isEmpty() || !known.get(known.size() - 1).equals(value)) {
      known.add(value);
    }
    lengths.add(prefix.length());
  }

  Optional<Ipv6Prefix> longest(Ipv6Address address) {
    for (int length : lengths) {
      Ipv6Prefix prefix = new Ipv6Prefix(address.masked(length), length);
      if (values.containsKey(prefix)) {
        return Optional.of(prefix);
      }
    }
    return Optional.empty();
  }

  /** Returns the values of the longest prefix that contains the address. */
  List<T> find(Ipv6Address address) {
    return longest(address).map(values::get).orElse(List.of());
  }
}
