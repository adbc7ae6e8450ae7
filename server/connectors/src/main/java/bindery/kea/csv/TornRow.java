package bindery.kea.csv;

import bindery.model.Ipv6Address;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the whole row in a line that begins with a part of another row. Kea leaves such a part when
 * its disk is full, and later appends the next row directly to it. It has sent no reply for the
 * part, so only the whole row matters.
 *
 * <p>The number of columns shows in which cell the rows meet. That cell ends with the whole row's
 * address. Its start is clear only if its first group has four digits, as in every global or unique
 * local address, and if no part of another address can precede it. Any other line stays malformed,
 * because a wrong guess would route another customer's prefix.
 */
final class TornRow {
  private static final Pattern ROUTABLE =
      Pattern.compile("([23][0-9a-f]{3}|f[cd][0-9a-f]{2}):[0-9a-f:]+");
  private static final int ADDRESS_CHARS_MAX = 39;

  private TornRow() {}

  /**
   * Returns the whole row, or null if the line is not of this kind or is ambiguous.
   *
   * @param surplus how many more cells the line has than the header; at least 1
   */
  static byte @Nullable [] findWholeRow(byte[] line, int surplus) {
    String text = new String(line, StandardCharsets.ISO_8859_1);
    int start = 0;
    for (int i = 0; i < surplus; i++) {
      start = text.indexOf(',', start) + 1;
    }
    int end = text.indexOf(',', start);
    int run = end;
    while (run > start && isAddressChar(text.charAt(run - 1))) {
      run--;
    }
    List<Integer> starts = new ArrayList<>();
    for (int i = Math.max(run, end - ADDRESS_CHARS_MAX); i < end; i++) {
      String address = text.substring(i, end);
      if (ROUTABLE.matcher(address).matches() && isAddress(address)) {
        starts.add(i);
      }
    }
    // The user context has the relays' addresses in quotes.
    boolean mayFollowAddress = text.charAt(run - 1) == '"';
    if (starts.isEmpty()
        || (mayFollowAddress && starts.size() > 1)
        || !isAddress(text.substring(0, text.indexOf(',')))) {
      return null;
    }
    return text.substring(starts.get(0)).getBytes(StandardCharsets.ISO_8859_1);
  }

  private static boolean isAddressChar(char character) {
    return character == ':'
        || (character >= '0' && character <= '9')
        || (character >= 'a' && character <= 'f');
  }

  private static boolean isAddress(String text) {
    try {
      var unused = Ipv6Address.parse(text);
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }
}
