package bindery.kea.lease;

import bindery.kea.syntax.JsonText;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.v1.RelayHop;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the relay information that Kea stores in a lease's user context when {@code
 * store-extended-info} is enabled.
 *
 * <pre>{@code
 * { "ISC": { "relay-info": [ { "hop": 0, "link": "2001:db8:100::1", "peer": "fe80::1",
 *                              "options": "0x0035000A0003000102005E100001" } ] } }
 * }</pre>
 *
 * The outermost relay comes first. Until Kea 2.3.2 the key was {@code relays}. Since 2.3.2 Kea also
 * writes {@code remote-id} and {@code relay-id}; they are ignored because they duplicate {@code
 * options}, which every version writes. {@link RelayVariables} reads {@code binding-variables}.
 * Other keys belong to other hooks.
 */
public final class RelayInfoParser {
  // Kea writes only UTF-8, so a damaged cell must not be taken for another encoding.
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder().disable(JsonFactory.Feature.CHARSET_DETECTION).build())
          .build();
  private static final int HOP_COUNT_MAX = 255;

  // Streaming, because a tree would be much of the cost of a row.
  private final JsonParser json;
  private final Map<String, String> variableValues = new HashMap<>();
  private List<RelayHop> hops = List.of();

  private RelayInfoParser(JsonParser json) {
    this.json = json;
  }

  /**
   * Returns the relays, outermost first; empty if the context is absent or has none.
   *
   * @param text the unescaped JSON text
   * @throws MalformedLeaseException if the text is not a JSON object or the relays are invalid
   */
  public static List<RelayHop> relays(byte[] text, RelayVariables variables)
      throws MalformedLeaseException {
    if (text.length == 0) {
      return List.of();
    }
    try (JsonParser json = MAPPER.getFactory().createParser(text)) {
      return new RelayInfoParser(json).readContext(variables);
    } catch (IOException e) {
      throw notJson(e);
    }
  }

  /** Does the same for a parsed context. One that is no object has no relays. */
  public static List<RelayHop> relays(JsonNode context, RelayVariables variables)
      throws MalformedLeaseException {
    if (!context.isObject()) {
      return List.of();
    }
    try (JsonParser json = context.traverse()) {
      return new RelayInfoParser(json).readContext(variables);
    } catch (IOException e) {
      throw notJson(e);
    }
  }

  private static MalformedLeaseException notJson(IOException cause) {
    String reason =
        cause instanceof JsonProcessingException syntax
            ? JsonText.describeError(syntax)
            : cause.toString();
    return new MalformedLeaseException(
        "user_context: not JSON: " + reason + " (expected { \"ISC\": ... })", cause);
  }

  private List<RelayHop> readContext(RelayVariables variables)
      throws IOException, MalformedLeaseException {
    if (json.nextToken() != JsonToken.START_OBJECT) {
      throw new MalformedLeaseException(
          "user_context: not a JSON object (expected { \"ISC\": ... })");
    }
    while (nextField()) {
      if (json.currentName().equals("ISC") && json.isExpectedStartObjectToken()) {
        readIsc();
      }
      json.skipChildren();
    }
    // A trailing token reveals a truncated row that is joined with the next one.
    if (json.nextToken() != null) {
      throw new JsonParseException(json, "Trailing token after the object");
    }
    return variables.correct(hops, variableValues);
  }

  /** Moves to the value of the object's next field; false at the end of the object. */
  private boolean nextField() throws IOException {
    return json.nextFieldName() != null && json.nextToken() != null;
  }

  private void readIsc() throws IOException, MalformedLeaseException {
    boolean hasNewKey = false;
    while (nextField()) {
      String key = json.currentName();
      if (key.equals("relay-info") || (key.equals("relays") && !hasNewKey)) {
        hasNewKey = key.equals("relay-info");
        readHops();
      } else if (key.equals("binding-variables") && json.isExpectedStartObjectToken()) {
        while (nextField()) {
          variableValues.put(json.currentName(), readText());
        }
      }
      json.skipChildren();
    }
  }

  private String readText() throws IOException {
    String text = json.currentToken().isScalarValue() ? json.getText() : "";
    json.skipChildren();
    return text;
  }

  private void readHops() throws IOException, MalformedLeaseException {
    if (!json.isExpectedStartArrayToken()) {
      throw new MalformedLeaseException(
          "user_context: the relay information is not a list (expected [ {...} ])");
    }
    hops = new ArrayList<>(2);
    while (json.nextToken() != JsonToken.END_ARRAY) {
      hops.add(readHop());
    }
  }

  private RelayHop readHop() throws IOException, MalformedLeaseException {
    RelayHop.Builder hop = RelayHop.newBuilder();
    boolean hasCount = false;
    boolean isObject = json.isExpectedStartObjectToken();
    while (isObject && nextField()) {
      switch (json.currentName()) {
        case "hop" -> {
          hop.setHopCount(readHopCount());
          hasCount = true;
        }
        case "link" -> hop.setLinkAddress(readAddress("link"));
        case "peer" -> hop.setPeerAddress(readAddress("peer"));
        case "options" -> hop.setOptions(readOptions());
        default -> json.skipChildren();
      }
    }
    if (!hasCount) {
      throw invalidHopCount("missing");
    }
    if (hop.getLinkAddress().isEmpty() || hop.getPeerAddress().isEmpty()) {
      throw invalidAddress(hop.getLinkAddress().isEmpty() ? "link" : "peer", "missing");
    }
    return hop.build();
  }

  private int readHopCount() throws IOException, MalformedLeaseException {
    boolean isInt =
        json.isExpectedNumberIntToken() && json.getNumberType() == JsonParser.NumberType.INT;
    int count = isInt ? json.getIntValue() : -1;
    if (count < 0 || count > HOP_COUNT_MAX) {
      throw invalidHopCount(describeValue());
    }
    return count;
  }

  private ByteString readAddress(String key) throws IOException, MalformedLeaseException {
    if (json.currentToken() != JsonToken.VALUE_STRING) {
      throw invalidAddress(key, describeValue());
    }
    try {
      return UnsafeByteOperations.unsafeWrap(Ipv6Address.parse(json.getText()).toArray());
    } catch (IllegalArgumentException e) {
      throw new MalformedLeaseException(location() + key + ": " + e.getMessage(), e);
    }
  }

  private ByteString readOptions() throws IOException, MalformedLeaseException {
    String text = readText();
    String digits = text.startsWith("0x") || text.startsWith("0X") ? text.substring(2) : text;
    try {
      return UnsafeByteOperations.unsafeWrap(Bytes.parseHex(digits).toArray());
    } catch (IllegalArgumentException e) {
      throw new MalformedLeaseException(location() + "options: " + e.getMessage(), e);
    }
  }

  private String describeValue() throws IOException {
    return JsonText.abbreviate(MAPPER.readTree(json));
  }

  private MalformedLeaseException invalidHopCount(String found) {
    return new MalformedLeaseException(
        location() + "hop is " + found + " (expected a number in 0..255)");
  }

  private MalformedLeaseException invalidAddress(String key, String found) {
    return new MalformedLeaseException(
        location() + key + " is " + found + " (expected an IPv6 address)");
  }

  private String location() {
    return "user_context: relay " + (hops.size() + 1) + ": ";
  }
}
