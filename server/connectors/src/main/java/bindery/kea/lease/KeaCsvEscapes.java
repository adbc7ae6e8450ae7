package bindery.kea.lease;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Decodes the escapes in the {@code hostname} and {@code user_context} columns of a Kea lease file.
 * {@code &#x} and two hexadecimal digits of either case, without a semicolon, encode one byte.
 * Everything else is literal, including {@code &#x} without digits.
 *
 * <pre>{@code {"hop": 0&#x2c "link": "::"}    is    {"hop": 0, "link": "::"} }</pre>
 */
public final class KeaCsvEscapes {
  public static final String COMMA = "&#x2c";

  private static final String ESCAPE = "&#x";

  private KeaCsvEscapes() {}

  /** Unescapes a cell that was read as ISO 8859-1. */
  public static byte[] unescape(String cell) {
    byte[] bytes = cell.getBytes(StandardCharsets.ISO_8859_1);
    int length = 0;
    int from = 0; // the start of the literal text that is not yet copied
    for (int at = cell.indexOf(ESCAPE); at >= 0; at = cell.indexOf(ESCAPE, at + 1)) {
      int value = hexByteAt(cell, at + ESCAPE.length());
      if (value >= 0) {
        System.arraycopy(bytes, from, bytes, length, at - from);
        length += at - from;
        bytes[length++] = (byte) value;
        from = at + ESCAPE.length() + 2;
      }
    }
    System.arraycopy(bytes, from, bytes, length, bytes.length - from);
    return Arrays.copyOf(bytes, length + bytes.length - from);
  }

  // Returns -1 unless two hexadecimal digits follow.
  private static int hexByteAt(String cell, int index) {
    if (index + 2 > cell.length()) {
      return -1;
    }
    int high = Character.digit(cell.charAt(index), 16);
    int low = Character.digit(cell.charAt(index + 1), 16);
    return high < 0 || low < 0 ? -1 : high << 4 | low;
  }
}
