package bindery.store.row;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes the contiguous range of keys that start with a given prefix. */
public final class KeyRange {
  public static final KeyRange ALL = new KeyRange(new byte[0]);

  private final byte[] prefix;

  private KeyRange(byte[] prefix) {
    this.prefix = prefix;
  }

  /** Creates a range. The caller must not modify the array afterwards. */
  static KeyRange of(byte[] prefix) {
    return new KeyRange(prefix);
  }

  /**
   * Returns one range per link, in key order, for keys that have the link id after the prefix.
   *
   * @param links in any order, duplicates ignored; empty for any link
   */
  public static List<KeyRange> of(byte[] prefix, List<Integer> links) {
    if (links.isEmpty()) {
      return List.of(of(prefix));
    }
    return links.stream()
        .distinct()
        .sorted(Integer::compareUnsigned)
        .map(link -> of(Keys.withLink(prefix, link)))
        .toList();
  }

  /** Returns the inclusive lower bound. Do not modify it. */
  public byte[] from() {
    return prefix;
  }

  /** Returns the exclusive upper bound, or null if there is none. */
  public byte @Nullable [] to() {
    return Keys.upperBound(prefix);
  }
}
