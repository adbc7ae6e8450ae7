package bindery.lookup;

import bindery.base.OpaqueId;
import bindery.model.Bytes;
import bindery.model.RemoteId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Converts opaque identifiers to the text that lookup.proto specifies, and parses typed ones. */
final class IdentifierText {
  private static final int QUOTED_LENGTH_MAX = 300;
  private static final HexFormat COLONS = HexFormat.ofDelimiter(":");
  private static final Pattern SEPARATOR = Pattern.compile("[-:.]|\\h+");
  private static final Pattern HEX_GROUP = Pattern.compile("\\p{XDigit}+");

  // Includes the no-break space, zero-width space and byte order mark that web pages add.
  private static final Pattern PADDING = Pattern.compile("[\\h\\v\\p{Cf}]");

  private IdentifierText() {}

  /** Formats an interface-id or subscriber-id. */
  static String format(Bytes id) {
    return OpaqueId.format(id.toArray());
  }

  static String format(RemoteId id) {
    return hasEnterprise(id)
        ? id.enterprise() + ":" + format(withoutEnterprise(id))
        : format(id.octets());
  }

  // No enterprise number is as high as four letters, so such an option has none. pppd sends these.
  static boolean hasEnterprise(RemoteId id) {
    return !OpaqueId.isText(id.octets().toArray());
  }

  static Bytes withoutEnterprise(RemoteId id) {
    return from(id.octets(), Integer.BYTES);
  }

  /** Returns the octets from an offset on; empty if there are none. */
  static Bytes from(Bytes octets, int offset) {
    return offset >= octets.size()
        ? Bytes.EMPTY
        : Bytes.of(octets.toArray(), offset, octets.size() - offset);
  }

  static String formatHardwareAddress(Bytes address) {
    return COLONS.formatHex(address.toArray());
  }

  /** Limits the length of a caller's text for an error message or a log line. */
  static String shorten(String text) {
    return text.length() > QUOTED_LENGTH_MAX ? text.substring(0, QUOTED_LENGTH_MAX) + "..." : text;
  }

  /** Removes the white space and invisible characters around pasted text. */
  static String strip(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && PADDING.matcher(text.substring(from, from + 1)).matches()) {
      from++;
    }
    while (from < to && PADDING.matcher(text.substring(to - 1, to)).matches()) {
      to--;
    }
    return text.substring(from, to);
  }

  /** Returns the text's own bytes, followed by its value if it is also valid hexadecimal. */
  static List<Bytes> parseTextOrHex(String text) {
    List<Bytes> values = new ArrayList<>();
    values.add(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)));
    parseHex(text).ifPresent(values::add);
    return values;
  }

  /**
   * Parses hexadecimal octets, with an optional 0x, in groups that colons, dashes, dots or spaces
   * separate. Leading zeros may be omitted if each group is one octet.
   */
  static Optional<Bytes> parseHex(String text) {
    String[] groups = SEPARATOR.split(hasHexPrefix(text) ? text.substring(2) : text, -1);
    boolean isOctetwise = groups.length > 1 && Arrays.stream(groups).allMatch(g -> g.length() <= 2);
    StringBuilder digits = new StringBuilder();
    for (String group : groups) {
      if (!HEX_GROUP.matcher(group).matches() || (group.length() % 2 == 1 && !isOctetwise)) {
        return Optional.empty();
      }
      digits.append(group.length() == 1 ? "0" : "").append(group);
    }
    return Optional.of(Bytes.parseHex(digits.toString()));
  }

  private static boolean hasHexPrefix(String text) {
    return text.startsWith("0x") || text.startsWith("0X");
  }
}
