package bindery.lookup;

import bindery.model.Bytes;
import bindery.model.RemoteId;
import bindery.store.row.ClientIdentifiers;
import bindery.store.row.IndexedField;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingDetails;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Matches a part of a line identifier, host name or MAC address, in any letter case. Every
 * character of the text is literal. Immutable.
 */
final class PartialValue implements SearchKey {
  private static final Pattern SEPARATOR = Pattern.compile("[-:. ]");

  // Every group between two separators has whole octets.
  private static final Pattern MAC_PART =
      Pattern.compile("[0-9a-f]*+(?:[-:. ](?:[0-9a-f]{2})++(?=[-:. ]))*+(?:[-:. ][0-9a-f]*+)?");

  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}");
  private static final Pattern ENTERPRISE = Pattern.compile("^\\d*:");
  private static final Pattern HEX_ID_PART = Pattern.compile("(?:0?x)?([0-9a-f]*)");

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
    if (isIn(lease.description().hostname())
        || binding.remoteIds().stream().anyMatch(this::isInRemoteId)) {
      return true;
    }
    ClientIdentifiers client = binding.identifiers();
    for (IndexedField field : SearchField.OPAQUE_IDS) {
      if (field.valuesOf(client).stream().anyMatch(this::isInId)) {
        return true;
      }
    }
    return HolderFormatter.shortRemoteIds(client).stream().anyMatch(this::isInId)
        || (!macDigits.isEmpty()
            && IndexedField.HARDWARE_ADDRESS.valuesOf(client).stream().anyMatch(this::isInMac));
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

  // A row stores MAC addresses, some IDs and enterprise numbers in binary, and patterns ignore only
  // the case of ASCII letters.
  @Override
  public List<Bytes> patterns() {
    String id = ENTERPRISE.matcher(part).replaceFirst("");
    String ascii =
        NOT_ASCII.splitAsStream(id).max(Comparator.comparingInt(String::length)).orElse("");
    List<Bytes> patterns = new ArrayList<>();
    patterns.add(Bytes.wrap(ascii.getBytes(StandardCharsets.US_ASCII)));
    Matcher hex = HEX_ID_PART.matcher(id);
    for (int skipped = 0; skipped <= 1; skipped++) {
      if (hex.matches()) {
        patterns.add(wholeOctets(hex.group(1), skipped));
      }
      if (!macDigits.isEmpty() && (firstGroupLength < 0 || firstGroupLength % 2 == skipped)) {
        Bytes octets = wholeOctets(macDigits, skipped);
        patterns.add(octets);
        patterns.addAll(inLinkLocalAddress(octets));
      }
    }
    return patterns.contains(Bytes.EMPTY) ? List.of() : patterns;
  }

  private static Bytes wholeOctets(String digits, int skipped) {
    int length = (digits.length() - skipped) / 2 * 2;
    return length == 0 ? Bytes.EMPTY : Bytes.parseHex(digits.substring(skipped, skipped + length));
  }

  // RFC 4291 appendix A inverts a bit of the first octet, and inserts ff:fe after the third.
  private static List<Bytes> inLinkLocalAddress(Bytes octets) {
    List<Bytes> forms = new ArrayList<>();
    for (int start = 0; start + octets.size() <= SearchKey.ByHardwareAddress.MAC_SIZE; start++) {
      ByteArrayOutputStream form = new ByteArrayOutputStream();
      for (int i = 0; i < octets.size(); i++) {
        if (i > 0 && start + i == 3) {
          form.write(0xff);
          form.write(0xfe);
        }
        form.write(start + i == 0 ? octets.at(i) ^ 2 : octets.at(i));
      }
      forms.add(Bytes.wrap(form.toByteArray()));
    }
    return forms;
  }
}
