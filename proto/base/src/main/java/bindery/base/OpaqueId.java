package bindery.base;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Formats the opaque identifiers that relays send, such as an interface-id, for operators. */
public final class OpaqueId {
  private OpaqueId() {}

  /** Returns the identifier as text if it {@link #isText}, otherwise as 0x and hex digits. */
  public static String format(byte[] id) {
    return isText(id)
        ? new String(id, StandardCharsets.ISO_8859_1)
        : "0x" + HexFormat.of().formatHex(id);
  }

  /** Returns true for printable ASCII without a space at either end and without a leading 0x. */
  public static boolean isText(byte[] id) {
    String text = new String(id, StandardCharsets.ISO_8859_1);
    return !text.isEmpty()
        && text.chars().allMatch(c -> c >= ' ' && c <= '~')
        && text.equals(text.strip())
        && !text.regionMatches(true, 0, "0x", 0, 2);
  }
}
