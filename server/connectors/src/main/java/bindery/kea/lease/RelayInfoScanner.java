package bindery.kea.lease;

import bindery.model.Ipv6Address;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the relays from a {@code user_context} cell that has exactly the layout that Kea writes,
 * without unescaping it or building a JSON tree. Those two steps would be most of the cost of a
 * row.
 *
 * <p>It accepts a subset of what {@link RelayInfoParser} accepts, with the same result. That class
 * handles every other cell and reports all errors.
 */
public final class RelayInfoScanner {
  private static final byte[] START = escaped("{ \"ISC\": { ");
  private static final byte[] VARIABLES = escaped("\"binding-variables\": { \"");
  private static final byte[] VALUE = escaped("\": \"");
  private static final byte[] NEXT_VARIABLE = escaped("\", \"");
  private static final byte[] VARIABLES_END = escaped("\" }, ");
  private static final byte[] RELAYS = escaped("\"relay-info\": [ ");
  private static final byte[] OLD_RELAYS = escaped("\"relays\": [ ");
  private static final byte[] HOP = escaped("{ \"hop\": ");
  private static final byte[] LINK = escaped(", \"link\": \"");
  private static final byte[] OPTIONS = escaped("\", \"options\": \"0x");
  private static final byte[] PEER = escaped("\", \"peer\": \"");
  private static final byte[] RELAY_ID = escaped("\", \"relay-id\": \"");
  private static final byte[] REMOTE_ID = escaped("\", \"remote-id\": \"");
  private static final byte[] HOP_END = escaped("\" }");
  private static final byte[] SEPARATOR = escaped(", ");
  private static final byte[] END = escaped(" ] } }");

  private final byte[] row;
  private final int end;
  private int position;

  private RelayInfoScanner(byte[] row, int from, int to) {
    this.row = row;
    position = from;
    end = to;
  }

  private static byte[] escaped(String json) {
    return json.replace(",", "&#x2c").getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns the relays in {@code row[from, to)}, or null if the cell has any other form. */
  public static @Nullable List<RelayHop> relays(
      byte[] row, int from, int to, RelayVariables variables) {
    return new RelayInfoScanner(row, from, to).readContext(variables);
  }

  private @Nullable List<RelayHop> readContext(RelayVariables variables) {
    Map<String, String> values = skip(START) ? readVariables() : null;
    if (values == null) {
      return null;
    }
    List<RelayHop> stored = readRelays();
    return stored == null ? null : variables.correct(stored, values);
  }

  private @Nullable Map<String, String> readVariables() {
    if (!skip(VARIABLES)) {
      return Map.of();
    }
    Map<String, String> values = new HashMap<>();
    do {
      String name = readPlainText();
      if (!skip(VALUE)) {
        return null;
      }
      values.put(name, readPlainText());
    } while (skip(NEXT_VARIABLE));
    return skip(VARIABLES_END) ? values : null;
  }

  // Stops at a quote, and at anything that needs decoding, so that the next literal does not match.
  private String readPlainText() {
    int from = position;
    while (position < end
        && row[position] >= ' '
        && row[position] != '"'
        && row[position] != '&'
        && row[position] != '\\') {
      position++;
    }
    return new String(row, from, position - from, StandardCharsets.ISO_8859_1);
  }

  private @Nullable List<RelayHop> readRelays() {
    if (!skip(RELAYS) && !skip(OLD_RELAYS)) {
      return null;
    }
    List<RelayHop> hops = new ArrayList<>(2);
    do {
      RelayHop hop = readHop();
      if (hop == null) {
        return null;
      }
      hops.add(hop);
    } while (skip(SEPARATOR));
    return skip(END) && position == end ? hops : null;
  }

  private @Nullable RelayHop readHop() {
    // A hop count above 9 does not occur in practice.
    int count = skip(HOP) && position < end ? row[position++] - '0' : -1;
    ByteString link = count >= 0 && count <= 9 && skip(LINK) ? readAddress() : null;
    if (link == null) {
      return null;
    }
    ByteString options = skip(OPTIONS) ? readHex() : ByteString.EMPTY;
    ByteString peer = skip(PEER) ? readAddress() : null;
    if (peer == null) {
      return null;
    }
    if (skip(RELAY_ID)) {
      skipHexDigits();
    }
    if (skip(REMOTE_ID)) {
      skipHexDigits();
    }
    return skip(HOP_END)
        ? RelayHop.newBuilder()
            .setHopCount(count)
            .setLinkAddress(link)
            .setPeerAddress(peer)
            .setOptions(options)
            .build()
        : null;
  }

  private @Nullable ByteString readAddress() {
    int from = position;
    while (position < end && row[position] != '"') {
      position++;
    }
    try {
      String text = new String(row, from, position - from, StandardCharsets.ISO_8859_1);
      return UnsafeByteOperations.unsafeWrap(Ipv6Address.parse(text).toArray());
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  // Leaves an odd last digit unread, so that the next literal does not match.
  private ByteString readHex() {
    int from = position;
    skipHexDigits();
    byte[] bytes = new byte[(position - from) / 2];
    position = from + 2 * bytes.length;
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (digitValue(row[from + 2 * i]) << 4 | digitValue(row[from + 2 * i + 1]));
    }
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  // Letters of either case have bit 6 set, and count from 1 in the low bits.
  private static int digitValue(byte hexDigit) {
    return (hexDigit & 0xf) + 9 * (hexDigit >> 6);
  }

  private void skipHexDigits() {
    int index = position;
    while (index < end && HexFormat.isHexDigit(row[index])) {
      index++;
    }
    position = index;
  }

  private boolean skip(byte[] literal) {
    int next = position + literal.length;
    if (next > end || !Arrays.equals(row, position, next, literal, 0, literal.length)) {
      return false;
    }
    position = next;
    return true;
  }
}
