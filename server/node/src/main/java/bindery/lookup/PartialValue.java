package bindery.lookup;

import bindery.model.Bytes;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingDetails;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Matches a part of a line identifier, host name or MAC address, in any letter case. Every
 * character of the text is literal. Immutable.
 */
final class PartialValue implements SearchKey.Scanned {
  private static final Pattern SEPARATOR = Pattern.compile("[-:. ]");

  // Every group between two separators has whole octets.
  private static final Pattern MAC_PART =
      Pattern.compile("[0-9a-f]*+(?:[-:. ](?:[0-9a-f]{2})++(?=[-:. ]))*+(?:[-:. ][0-9a-f]*+)?");

  private static final Pattern ASCII = Pattern.compile("\\p{ASCII}*");
  private static final Pattern DIGITS = Pattern.compile("[-0-9a-fx. ]*");

  private final String typed;
  private final String part;

  // Empty if the text cannot be a part of a MAC address.
  private final String macDigits;

  // The number of digits before the first separator, which must be between two octets; else -1.
  private final int firstGroupLength;

  PartialValue(String typed) {
    this.typed = typed;
    part = fold(typed);
    String[] groups = SEPARATOR.split(part, -1);
    macDigits = MAC_PART.matcher(part).matches() ? String.join("", groups) : "";
    firstGroupLength = groups.length > 1 ? groups[0].length() : -1;
  }

  private static String fold(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  @Override
  public String description() {
    return "a line, host name or MAC address that contains " + typed;
  }

  @Override
  public boolean needsRelayData() {
    return true;
  }

  @Override
  public boolean matches(BindingDetails binding, StoredLease lease) {
    if (isIn(lease.hostname()) || binding.remoteIds().stream().anyMatch(this::isInRemoteId)) {
      return true;
    }
    ClientIdentifiers client = ClientIdentifiers.of(binding);
    return client.unindexedRemoteIds().stream().anyMatch(this::isInId)
        || client.relayOptions(OptionCode.INTERFACE_ID).stream().anyMatch(this::isInId)
        || client.relayOptions(OptionCode.SUBSCRIBER_ID).stream().anyMatch(this::isInId)
        || (!macDigits.isEmpty() && client.anyHardwareAddress(this::isInMac));
  }

  private boolean isIn(String text) {
    return fold(text).contains(part);
  }

  // An ID that is shown in hexadecimal often has text between its binary fields.
  private boolean isInId(Bytes id) {
    return isIn(new String(id.toArray(), StandardCharsets.UTF_8))
        || isIn(IdentifierText.format(id));
  }

  // All lines of a vendor share its enterprise number, so digits alone must not match that.
  private boolean isInRemoteId(RemoteId id) {
    boolean isShownWhole = part.contains(":") || !IdentifierText.hasEnterprise(id);
    return (isShownWhole && isIn(IdentifierText.format(id)))
        || isInId(IdentifierText.withoutEnterprise(id));
  }

  private boolean isInMac(Bytes address) {
    String digits = address.hex();
    for (int at = digits.indexOf(macDigits); at >= 0; at = digits.indexOf(macDigits, at + 1)) {
      if (firstGroupLength < 0 || (at + firstGroupLength) % 2 == 0) {
        return true;
      }
    }
    return false;
  }

  // A row stores MAC addresses and enterprise numbers in binary, and patterns ignore only the case
  // of ASCII letters. If the text has no other piece, every row must be decoded.
  @Override
  public List<Bytes> patterns() {
    return Arrays.stream(part.split(":", -1))
        .filter(piece -> ASCII.matcher(piece).matches() && !DIGITS.matcher(piece).matches())
        .max(Comparator.comparingInt(String::length))
        .map(piece -> Bytes.wrap(piece.getBytes(StandardCharsets.US_ASCII)))
        .stream()
        .toList();
  }
}
