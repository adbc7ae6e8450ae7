package bindery.store.tool;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;
import java.util.List;

/**
 * Compares the keys that an index should have, in any order, with those that it has.
 *
 * <p>Most indexes are in another order than their bindings, so a lookup of each key would read and
 * decompress a block for each. This class needs one scan, but cannot name the keys that differ.
 */
final class KeyChecksum {
  private final ColumnFamily family;
  private final List<KeyRange> ranges;
  private long expected;

  /** Checks the index that fills these ranges. */
  KeyChecksum(ColumnFamily family, List<KeyRange> ranges) {
    this.family = family;
    this.ranges = ranges;
  }

  void expect(byte[] key) {
    expected += hash(key, key.length);
  }

  /** Scans the index, and returns true if it has exactly the expected keys. */
  boolean matches(PinnedSnapshot pinned) {
    long stored = 0;
    for (KeyRange range : ranges) {
      try (RangeScan scan = RangeScan.scanAll(pinned, family, range)) {
        while (scan.next()) {
          int size = scan.readKey();
          stored += hash(scan.key(), size);
        }
      }
    }
    return stored == expected;
  }

  // The shift keeps the sum from being linear, so that two wrong rows do not cancel each other. Two
  // more rounds spread the last bytes over all bits.
  private static long hash(byte[] key, int size) {
    long hash = size;
    for (int i = 0; i < size + 2; i++) {
      hash = (hash + (i < size ? key[i] & 0xff : 0)) * 0x9e37_79b9_7f4a_7c15L;
      hash ^= hash >>> Integer.SIZE;
    }
    return hash;
  }
}
