package bindery.model;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Holds an immutable byte string, ordered by unsigned lexicographic comparison like the keys on
 * disk.
 */
public final class Bytes implements Comparable<Bytes> {
  /** The empty byte string. */
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private static final HexFormat HEX = HexFormat.of();

  private final byte[] bytes;

  private Bytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Copies the array. */
  public static Bytes of(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
  }

  /** Copies {@code length} bytes from {@code offset}. */
  public static Bytes of(byte[] bytes, int offset, int length) {
    return length == 0 ? EMPTY : new Bytes(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  /**
   * Wraps the array without copying it.
   *
   * @param bytes must not be modified afterwards
   */
  public static Bytes wrap(byte[] bytes) {
    return new Bytes(bytes);
  }

  /**
   * Parses hexadecimal of either case, with an optional {@code 0x} prefix and optional colons or
   * hyphens between bytes.
   *
   * @throws IllegalArgumentException if the text is malformed
   */
  public static Bytes parse(String text) {
    String digits = text.startsWith("0x") || text.startsWith("0X") ? text.substring(2) : text;
    return parseHex(digits.replace('-', ':'));
  }

  /**
   * Parses hexadecimal of either case with optional colons between bytes, as DUIDs are commonly
   * written.
   *
   * @throws IllegalArgumentException if the text is malformed or has an odd number of digits
   */
  public static Bytes parseHex(String text) {
    byte[] pairs = parsePairs(text);
    if (pairs != null) {
      return new Bytes(pairs);
    }
    String digits = text.indexOf(':') < 0 ? text : joinGroups(text);
    if (isOddHex(text)) {
      throw new IllegalArgumentException(
          "invalid hexadecimal value \""
              + text
              + "\": the number of digits, "
              + text.length()
              + ", is odd (expected two digits per octet)");
    }
    try {
      return new Bytes(HEX.parseHex(digits));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "invalid hexadecimal value \"" + text + "\" (expected an even number of digits 0-9, a-f)",
          e);
    }
  }

  // Handles the usual forms in one pass: two digits per byte, with all colons or none. Returns null
  // for any other text.
  private static byte @Nullable [] parsePairs(String text) {
    int step = text.length() > 2 && text.charAt(2) == ':' ? 3 : 2;
    int paddedLength = text.length() + step - 2;
    if (paddedLength % step != 0) {
      return null;
    }
    byte[] parsed = new byte[paddedLength / step];
    for (int i = 0, index = 0; i < parsed.length; i++, index += step) {
      int value =
          HexDigits.value(text.charAt(index)) << 4 | HexDigits.value(text.charAt(index + 1));
      if (value < 0 || (step == 3 && i > 0 && text.charAt(index - 1) != ':')) {
        return null;
      }
      parsed[i] = (byte) value;
    }
    return parsed;
  }

  /**
   * Returns whether the text is an odd number of hexadecimal digits, after an optional {@code 0x}.
   */
  public static boolean isOddHex(String text) {
    String digits = text.startsWith("0x") || text.startsWith("0X") ? text.substring(2) : text;
    return digits.length() % 2 == 1 && digits.chars().allMatch(HexFormat::isHexDigit);
  }

  private static String joinGroups(String text) {
    StringBuilder joined = new StringBuilder(text.length());
    for (String group : text.split(":", -1)) {
      if (group.isEmpty() || group.length() > 2) {
        throw new IllegalArgumentException(
            "invalid hexadecimal value \""
                + text
                + "\" (expected one or two digits between colons)");
      }
      if (group.length() == 1) {
        joined.append('0');
      }
      joined.append(group);
    }
    return joined.toString();
  }

  /** Returns the number of bytes. */
  public int size() {
    return bytes.length;
  }

  /** Returns whether the size is 0. */
  public boolean isEmpty() {
    return bytes.length == 0;
  }

  /** Returns the byte at {@code index}, 0..255. */
  public int at(int index) {
    return bytes[index] & 0xff;
  }

  /** Copies all bytes to {@code target} at {@code offset}, and returns the offset after them. */
  public int copyTo(byte[] target, int offset) {
    System.arraycopy(bytes, 0, target, offset, bytes.length);
    return offset + bytes.length;
  }

  /** Returns a copy of the bytes. */
  public byte[] toArray() {
    return bytes.clone();
  }

  /** Returns lower-case hexadecimal without separators. */
  public String hex() {
    return HEX.formatHex(bytes);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return hex();
  }
}
