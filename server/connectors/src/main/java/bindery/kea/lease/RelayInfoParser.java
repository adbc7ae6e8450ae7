package bindery.kea.lease;

import bindery.kea.syntax.JsonText;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.v1.RelayHop;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import java.nio.charset.CharacterCodingException;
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
  // Trailing tokens reveal a truncated row that is joined with the next one.
  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  private RelayInfoParser() {}

  /**
   * Returns the relays, outermost first; empty if the context is absent or has none.
   *
   * @param json the unescaped JSON text
   * @throws MalformedLeaseException if the text is not a JSON object or the relays are invalid
   */
  public static List<RelayHop> relays(byte[] json, RelayVariables variables)
      throws MalformedLeaseException {
    if (json.length == 0) {
      return List.of();
    }
    return relays(parseJson(json), variables);
  }

  public static List<RelayHop> relays(JsonNode context, RelayVariables variables)
      throws MalformedLeaseException {
    JsonNode isc = context.path("ISC");
    Map<String, String> values = new HashMap<>();
    isc.path("binding-variables")
        .properties()
        .forEach(each -> values.put(each.getKey(), each.getValue().asText()));
    return variables.correct(storedRelays(isc), values);
  }

  private static List<RelayHop> storedRelays(JsonNode isc) throws MalformedLeaseException {
    JsonNode list = isc.has("relay-info") ? isc.get("relay-info") : isc.path("relays");
    if (list.isMissingNode()) {
      return List.of();
    }
    if (!list.isArray()) {
      throw new MalformedLeaseException(
          "user_context: the relay information is not a list (expected [ {...} ])");
    }
    List<RelayHop> hops = new ArrayList<>();
    for (JsonNode hop : list) {
      hops.add(parseHop(hop, "user_context: relay " + (hops.size() + 1)));
    }
    return hops;
  }

  private static JsonNode parseJson(byte[] json) throws MalformedLeaseException {
    try {
      JsonNode context = MAPPER.readTree(JsonText.decodeUtf8(json));
      if (context.isObject()) {
        return context;
      }
    } catch (JsonProcessingException e) {
      throw new MalformedLeaseException(
          "user_context: not JSON: " + JsonText.describeError(e) + " (expected { \"ISC\": ... })",
          e);
    } catch (CharacterCodingException e) {
      throw new MalformedLeaseException("user_context: not JSON: invalid UTF-8", e);
    }
    throw new MalformedLeaseException(
        "user_context: not a JSON object (expected { \"ISC\": ... })");
  }

  private static RelayHop parseHop(JsonNode hop, String location) throws MalformedLeaseException {
    JsonNode count = hop.path("hop");
    if (!count.canConvertToInt() || count.intValue() < 0 || count.intValue() > 255) {
      throw new MalformedLeaseException(
          location + ": hop is " + JsonText.abbreviate(count) + " (expected a number in 0..255)");
    }
    return RelayHop.newBuilder()
        .setHopCount(count.intValue())
        .setLinkAddress(parseAddress(hop, location, "link"))
        .setPeerAddress(parseAddress(hop, location, "peer"))
        .setOptions(options(hop.path("options"), location))
        .build();
  }

  private static ByteString parseAddress(JsonNode hop, String location, String key)
      throws MalformedLeaseException {
    JsonNode text = hop.path(key);
    if (!text.isTextual()) {
      throw new MalformedLeaseException(
          "%s: %s is %s (expected an IPv6 address)"
              .formatted(location, key, JsonText.abbreviate(text)));
    }
    try {
      return ByteString.copyFrom(Ipv6Address.parse(text.textValue()).toArray());
    } catch (IllegalArgumentException e) {
      throw new MalformedLeaseException(location + ": " + key + ": " + e.getMessage(), e);
    }
  }

  private static ByteString options(JsonNode options, String location)
      throws MalformedLeaseException {
    if (options.isMissingNode()) {
      return ByteString.EMPTY;
    }
    String text = options.asText();
    String digits = text.startsWith("0x") || text.startsWith("0X") ? text.substring(2) : text;
    try {
      return ByteString.copyFrom(Bytes.parseHex(digits).toArray());
    } catch (IllegalArgumentException e) {
      throw new MalformedLeaseException(location + ": options: " + e.getMessage(), e);
    }
  }
}
