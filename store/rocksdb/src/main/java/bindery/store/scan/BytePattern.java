package bindery.store.scan;

import bindery.model.Bytes;
import java.util.Arrays;
import java.util.List;

/**
 * Searches a byte array for a fixed sequence, ignoring ASCII case (Boyer-Moore-Horspool).
 *
 * <p>A scan uses it to skip rows without decoding them. A match is only a candidate: the sequence
 * may be in another field, or differ in case. Immutable.
 */
public final class BytePattern {
  private final byte[] pattern;
  private final int[] shifts = new int[256];

  /** Creates a pattern of at least one byte. */
  public BytePattern(Bytes sequence) {
    if (sequence.isEmpty()) {
      throw new IllegalArgumentException("empty search pattern (expected at least one byte)");
    }
    pattern = sequence.toArray();
    Arrays.fill(shifts, pattern.length);
    for (int i = 0; i < pattern.length; i++) {
      pattern[i] = fold(pattern[i]);
      if (i < pattern.length - 1) {
        shifts[pattern[i] & 0xff] = pattern.length - 1 - i;
      }
    }
  }

  // Also merges pairs of bytes that are not letters, which only adds a few candidates.
  private static byte fold(byte value) {
    return (byte) (value | 0x20);
  }

  /** Returns true if the first {@code size} bytes may contain one of the patterns. */
  public static boolean anyOccursIn(List<BytePattern> patterns, byte[] data, int size) {
    for (int i = 0; i < patterns.size(); i++) {
      if (patterns.get(i).occursIn(data, size)) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if the first {@code size} bytes may contain the sequence. */
  boolean occursIn(byte[] data, int size) {
    int last = pattern.length - 1;
    for (int end = last; end < size; end += shifts[fold(data[end]) & 0xff]) {
      int matched = 0;
      while (matched <= last && fold(data[end - matched]) == pattern[last - matched]) {
        matched++;
      }
      if (matched > last) {
        return true;
      }
    }
    return false;
  }
}
