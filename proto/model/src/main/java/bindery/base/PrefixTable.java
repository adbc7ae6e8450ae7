package bindery.base;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Maps IPv6 prefixes to values and finds the prefixes that contain a given one. A lookup costs one
 * step per prefix length in use. Filled once by its creator, then only read.
 */
public final class PrefixTable<T> {
  // Longest first.
  private final Map<Integer, Map<Ipv6Address, List<T>>> byLength =
      new TreeMap<>(Collections.reverseOrder());

  /** Adds a value; a prefix may have several. */
  public void add(Ipv6Prefix prefix, T value) {
    byLength
        .computeIfAbsent(prefix.length(), length -> new HashMap<>())
        .computeIfAbsent(prefix.address(), address -> new ArrayList<>())
        .add(value);
  }

  /**
   * Calls the consumer with the length and value of every prefix that contains {@code inner},
   * longest first.
   */
  public void forEachContaining(Ipv6Prefix inner, BiConsumer<Integer, T> consumer) {
    byLength.forEach(
        (length, byAddress) -> {
          if (length <= inner.length()) {
            byAddress
                .getOrDefault(inner.address().masked(length), List.of())
                .forEach(value -> consumer.accept(length, value));
          }
        });
  }

  /** Returns the values of the longest prefix that contains {@code inner}; empty if none does. */
  public Match<T> longestMatch(Ipv6Prefix inner) {
    for (Map.Entry<Integer, Map<Ipv6Address, List<T>>> entry : byLength.entrySet()) {
      if (entry.getKey() <= inner.length()) {
        List<T> values = entry.getValue().get(inner.address().masked(entry.getKey()));
        if (values != null) {
          return new Match<>(entry.getKey(), List.copyOf(values));
        }
      }
    }
    return new Match<>(-1, List.of());
  }

  /** Returns the values of the longest prefix that contains the address. */
  public Match<T> longestMatch(Ipv6Address address) {
    return longestMatch(new Ipv6Prefix(address, 8 * Ipv6Address.SIZE));
  }

  /**
   * Holds the result of a longest-prefix match.
   *
   * @param length the matched length; -1 if there is no match
   */
  public record Match<T>(int length, List<T> values) {}
}
