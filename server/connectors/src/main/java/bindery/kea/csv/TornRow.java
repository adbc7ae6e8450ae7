package bindery.kea.csv;

import bindery.model.Ipv6Address;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the whole row at the end of a damaged line. A full disk leaves a part of a row in Kea's
 * file, and a power cut can leave zero bytes. Kea later appends its next row directly to them. It
 * does not load what is before that row, so only the whole row matters.
 *
 * <p>The whole row begins with its address. The start is clear only if the first group has four
 * digits, as in every global or unique local address, and if the line can be split in only one way.
 * Any other line stays malformed, because a wrong guess would route another customer's prefix.
 *
 * <p>After a cut in the first cell, the two parts can form a valid address. {@link #isJoinedPrefix}
 * recognizes most such prefixes. For the others, and for single addresses, {@link JoinedAddress}
 * needs the subnets.
 */
final class TornRow {
  private static final Pattern ROUTABLE =
      Pattern.compile("([23][0-9a-f]{3}|f[cd][0-9a-f]{2}):[0-9a-f:]+");
  private static final int ADDRESS_CHARS_MAX = 39;
  private static final int FIRST_GROUP_CHARS = "2001:".length();
  private static final int SUBNET_BITS = 64;

  private TornRow() {}

  /** Returns whether the line has a zero byte, which Kea never writes. */
  static boolean hasZero(byte[] line) {
    return new String(line, StandardCharsets.ISO_8859_1).indexOf(0) >= 0;
  }

  /** Returns the text after the last zero byte, or null unless it begins with a whole address. */
  static byte @Nullable [] findRowAfterZeros(byte[] line) {
    String text = new String(line, StandardCharsets.ISO_8859_1);
    int start = text.lastIndexOf(0) + 1;
    int end = text.indexOf(',', start);
    return end >= 0 && isRoutable(text.substring(start, end))
        ? Arrays.copyOfRange(line, start, line.length)
        : null;
  }

  /**
   * Returns the whole row after a row that was cut in its address. Returns null if the first cell
   * is a valid address, or if the line is not of this kind or is ambiguous.
   */
  static byte @Nullable [] findRowInFirstCell(byte[] line) {
    int end = 0;
    while (end < line.length && line[end] != ',') {
      end++;
    }
    String cell = new String(line, 0, end, StandardCharsets.ISO_8859_1);
    if (end > 2 * ADDRESS_CHARS_MAX || isAddress(cell)) {
      return null;
    }
    List<Integer> starts = findSecondAddresses(cell);
    return starts.size() == 1 ? Arrays.copyOfRange(line, starts.get(0), line.length) : null;
  }

  /**
   * Returns whether a prefix with host bits consists of the start of one prefix and the whole of
   * another, as {@code 3fff:0:3fff:0:c00::/56} does. Host bits alone do not show that, because an
   * administrator can add such a lease. The text must also repeat its first group, or be longer
   * than a subnet's prefix.
   *
   * <p>Such a row is reported, and its second prefix is not fed. Kea loads the row as a lease of
   * its own, and its cleanup keeps the row. It could then undo later changes of the real lease.
   */
  static boolean isJoinedPrefix(String cell, Ipv6Address address, int length) {
    if (!hasHostBits(address, length)) {
      return false;
    }
    return findSecondAddresses(cell).stream()
        .map(cell::substring)
        .anyMatch(
            second ->
                !hasHostBits(Ipv6Address.parse(second), length)
                    && (cell.regionMatches(0, second, 0, FIRST_GROUP_CHARS)
                        || hasHostBits(address, SUBNET_BITS)));
  }

  private static boolean hasHostBits(Ipv6Address address, int length) {
    return !address.masked(length).equals(address);
  }

  // Returns each index at which a whole address follows the start of another one.
  private static List<Integer> findSecondAddresses(String cell) {
    return IntStream.range(1, cell.length())
        .filter(i -> isRoutable(cell.substring(i)) && beginsRoutable(cell.substring(0, i)))
        .boxed()
        .toList();
  }

  private static boolean beginsRoutable(String part) {
    // One of these completes a part that ends in or after any group.
    return Stream.of("", "0", ":", "::", "0::", "00::", "000::", "d00::")
        .anyMatch(rest -> isRoutable(part + rest));
  }

  private static boolean isRoutable(String text) {
    return ROUTABLE.matcher(text).matches() && isAddress(text);
  }

  /**
   * Returns the whole row after a row that was cut after its address, or null if the line is not of
   * this kind or is ambiguous.
   *
   * @param surplus how many more cells the line has than the header, which shows in which cell the
   *     rows meet; at least 1
   */
  static byte @Nullable [] findRowInLaterCell(byte[] line, int surplus) {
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
      if (isRoutable(text.substring(i, end))) {
        starts.add(i);
      }
    }
    // The user context has the relays' addresses in quotes, and after a slash in binding variables.
    boolean mayFollowAddress = text.charAt(run - 1) == '"' || text.charAt(run - 1) == '/';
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
