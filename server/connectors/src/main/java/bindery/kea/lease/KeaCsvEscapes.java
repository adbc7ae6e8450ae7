package bindery.kea.lease;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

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
    int escape = cell.indexOf(ESCAPE);
    if (escape < 0) {
      return cell.getBytes(StandardCharsets.ISO_8859_1);
    }
    ByteArrayOutputStream decoded = new ByteArrayOutputStream(cell.length());
    int index = 0;
    while (index < cell.length()) {
      int value = cell.startsWith(ESCAPE, index) ? hexByteAt(cell, index + ESCAPE.length()) : -1;
      if (value >= 0) {
        decoded.write(value);
        index += ESCAPE.length() + 2;
      } else {
        decoded.write(cell.charAt(index++));
      }
    }
    return decoded.toByteArray();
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
