package bindery.base;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Maps IPv6 prefixes to values and finds the prefixes that contain a given one. A lookup costs one
 * step per prefix length in use. Filled once by its creator, then only read.
 */
public final class PrefixTable<T> {
  private final Match<T> noMatch = new Match<>(-1, List.of());

  // Longest first. A list is faster to iterate than a sorted map, and each lease needs lookups.
  private final List<Level<T>> levels = new ArrayList<>();

  /** Holds all prefixes of one length, each with the result that a lookup returns for it. */
  private record Level<T>(int length, Map<Ipv6Address, Match<T>> matches) {}

  /** Adds a value; a prefix may have several. */
  public void add(Ipv6Prefix prefix, T value) {
    levelOf(prefix.length())
        .matches()
        .computeIfAbsent(
            prefix.address(), address -> new Match<>(prefix.length(), new ArrayList<>(1)))
        .values()
        .add(value);
  }

  private Level<T> levelOf(int length) {
    int index = 0;
    while (index < levels.size() && levels.get(index).length() > length) {
      index++;
    }
    if (index == levels.size() || levels.get(index).length() != length) {
      levels.add(index, new Level<>(length, new HashMap<>()));
    }
    return levels.get(index);
  }

  /**
   * Calls the consumer with the length and value of every prefix that contains {@code inner},
   * longest first.
   */
  public void forEachContaining(Ipv6Prefix inner, BiConsumer<Integer, T> consumer) {
    for (Level<T> level : levels) {
      for (T value : find(level, inner.address(), inner.length()).values()) {
        consumer.accept(level.length(), value);
      }
    }
  }

  /** Returns the values of the longest prefix that contains {@code inner}; empty if none does. */
  public Match<T> longestMatch(Ipv6Prefix inner) {
    return longestMatch(inner.address(), inner.length());
  }

  /** Returns the values of the longest prefix that contains the address. */
  public Match<T> longestMatch(Ipv6Address address) {
    return longestMatch(address, 8 * Ipv6Address.SIZE);
  }

  private Match<T> longestMatch(Ipv6Address address, int length) {
    for (int i = 0; i < levels.size(); i++) {
      Match<T> match = find(levels.get(i), address, length);
      if (match.length() >= 0) {
        return match;
      }
    }
    return noMatch;
  }

  private Match<T> find(Level<T> level, Ipv6Address address, int length) {
    return level.length() > length
        ? noMatch
        : level.matches().getOrDefault(address.masked(level.length()), noMatch);
  }

  /**
   * Holds the result of a longest-prefix match.
   *
   * @param length the matched length; -1 if there is no match
   * @param values belong to the table, and must not be modified
   */
  public record Match<T>(int length, List<T> values) {}
}
