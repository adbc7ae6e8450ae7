package bindery.base;

import bindery.model.Ipv6Prefix;
import java.util.Collection;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds, in logarithmic time, a prefix of a fixed set that overlaps a given prefix. Only the
 * outermost prefixes are kept, so an overlapping one is always adjacent in sort order. Immutable.
 */
public final class PrefixCover {
  private final TreeSet<Ipv6Prefix> outermost = new TreeSet<>();

  /** Creates the set. */
  public PrefixCover(Collection<Ipv6Prefix> prefixes) {
    // a prefix sorts before those it contains
    for (Ipv6Prefix prefix : new TreeSet<>(prefixes)) {
      if (outermost.isEmpty() || !outermost.last().contains(prefix)) {
        outermost.add(prefix);
      }
    }
  }

  /** Returns a prefix that contains the given one or lies within it, or null. */
  public @Nullable Ipv6Prefix overlapping(Ipv6Prefix prefix) {
    Ipv6Prefix before = outermost.floor(prefix);
    if (before != null && before.contains(prefix)) {
      return before;
    }
    Ipv6Prefix after = outermost.ceiling(prefix);
    return after != null && prefix.contains(after) ? after : null;
  }
}
