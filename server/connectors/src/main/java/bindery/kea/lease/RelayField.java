package bindery.kea.lease;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names one address or option of one relay, as a term of a Kea expression does.
 *
 * <pre>{@code
 * Expression := Term ("+ '/' +" Term)*
 * Term       := addrtotext(relay6[N].linkaddr) | addrtotext(relay6[N].peeraddr)
 *             | hexstring(relay6[N].option[CODE].hex, '')
 * }</pre>
 *
 * @param relay 0 is the relay nearest to the server, and -1 the one nearest to the client
 * @param code an option code, {@link #LINK_ADDRESS} or {@link #PEER_ADDRESS}
 */
record RelayField(int relay, int code) {
  static final int LINK_ADDRESS = -1;
  static final int PEER_ADDRESS = -2;

  private static final int UINT16_MAX = 0xffff;
  private static final String RELAY = "relay6\\[(-?\\d{1,2})]\\.";
  private static final Pattern ADDRESS =
      Pattern.compile("addrtotext\\(" + RELAY + "(link|peer)addr\\)");
  private static final Pattern OPTION =
      Pattern.compile("hexstring\\(" + RELAY + "option\\[(\\d{1,4})]\\.hex,''\\)");
  private static final Pattern SPACE_OUTSIDE_QUOTES = Pattern.compile("('[^']*')|\\s+");
  private static final Pattern SEPARATOR = Pattern.compile("\\+'/'\\+");

  /** Returns the fields that an expression records; empty if it has any other form. */
  static List<RelayField> parseExpression(String expression) {
    List<RelayField> fields = new ArrayList<>();
    for (String term :
        SEPARATOR.split(SPACE_OUTSIDE_QUOTES.matcher(expression).replaceAll("$1"), -1)) {
      Matcher address = ADDRESS.matcher(term);
      Matcher option = OPTION.matcher(term);
      if (address.matches()) {
        int code = address.group(2).equals("link") ? LINK_ADDRESS : PEER_ADDRESS;
        fields.add(new RelayField(Integer.parseInt(address.group(1)), code));
      } else if (option.matches()
          && Integer.parseInt(option.group(2)) != OptionCode.RELAY_MESSAGE) {
        fields.add(
            new RelayField(Integer.parseInt(option.group(1)), Integer.parseInt(option.group(2))));
      } else {
        return List.of();
      }
    }
    return List.copyOf(fields);
  }

  boolean isAddress() {
    return code < 0;
  }

  /** Returns how many relays a message needs to have this field. */
  int depth() {
    return relay < 0 ? -relay : relay + 1;
  }

  /** Returns the position of the field's relay in a chain of this length, outermost first. */
  int indexIn(int relayCount) {
    return relay < 0 ? relayCount + relay : relay;
  }

  /**
   * Parses the field's value; empty if the message lacked it.
   *
   * @throws IllegalArgumentException if the term cannot have this result
   */
  ByteString parseValue(String text) {
    if (text.isEmpty()) {
      return ByteString.EMPTY;
    }
    if (text.length() > 2 * UINT16_MAX) {
      throw new IllegalArgumentException(
          "the value is too long (expected at most " + UINT16_MAX + " octets)");
    }
    return UnsafeByteOperations.unsafeWrap(
        isAddress() ? Ipv6Address.parse(text).toArray() : Bytes.parseHex(text).toArray());
  }
}
