package bindery.routes;

import bindery.model.Ipv6Prefix;
import java.util.BitSet;
import java.util.function.Predicate;

/**
 * Records the prefix lengths that a hash table has contained, so that a search for an enclosing
 * prefix needs only a few lookups. Not thread-safe.
 */
final class PrefixLengths {
  private final BitSet lengths = new BitSet();

  void add(Ipv6Prefix prefix) {
    lengths.set(prefix.length());
  }

  /** Returns whether a shorter prefix around this one, of a recorded length, passes the test. */
  boolean anyEnclosing(Ipv6Prefix prefix, Predicate<Ipv6Prefix> test) {
    for (int length = lengths.nextSetBit(0);
        length >= 0 && length < prefix.length();
        length = lengths.nextSetBit(length + 1)) {
      if (test.test(new Ipv6Prefix(prefix.address().masked(length), length))) {
        return true;
      }
    }
    return false;
  }
}
