package bindery.kea.config;

import bindery.kea.syntax.JsonText;
import bindery.kea.syntax.KeaPrefixParser;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.UpdateLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Converts the JSON of one subnet or shared network. Invalid parts are reported and skipped. */
final class SubnetParser {
  private static final long ID_MAX = 0xffff_fffeL;

  private final Consumer<String> problems;

  SubnetParser(Consumer<String> problems) {
    this.problems = problems;
  }

  /** Names a subnet in messages, by its prefix as written and its JSON path. */
  static String describe(String text, String jsonPath) {
    return text.isEmpty() ? jsonPath : "subnet " + text + ", " + jsonPath;
  }

  KeaConfig.Subnet parseSubnet(JsonNode subnet, String jsonPath) {
    String text = subnet.path("subnet").asText("");
    String location = describe(text, jsonPath);
    long id = parseId(subnet.path("id"), location);
    List<KeaPrefixParser.Written> prefix = new ArrayList<>();
    parseInto(
        subnet.path("subnet"),
        location + ".subnet",
        written -> KeaPrefixParser.parseWritten(written.replace(" ", "").replace("\t", "")),
        prefix);
    List<Ipv6Prefix> pools = new ArrayList<>();
    forEachElement(
        subnet,
        location,
        "pd-pools",
        (pool, poolPath) ->
            parseInto(
                pool.path("prefix").asText() + "/" + pool.path("prefix-len").asText(),
                poolPath,
                KeaPrefixParser::parse,
                pools));
    return new KeaConfig.Subnet(
        text,
        id,
        prefix.isEmpty() ? null : prefix.get(0),
        List.copyOf(pools),
        parseSelectors(subnet, location),
        SubnetSettings.of(subnet));
  }

  KeaConfig.Network parseNetwork(
      JsonNode network, String location, List<KeaConfig.Subnet> subnets) {
    String name = network.path("name").asText("");
    if (name.isEmpty()) {
      problems.accept(location + ": the shared network has no name (expected a \"name\" key)");
    }
    return new KeaConfig.Network(
        name, List.copyOf(subnets), parseSelectors(network, location), SubnetSettings.of(network));
  }

  private long parseId(JsonNode id, String location) {
    if (id.isMissingNode()
        || (id.isIntegralNumber()
            && id.canConvertToLong()
            && id.longValue() >= 0
            && id.longValue() <= ID_MAX)) {
      return id.longValue();
    }
    problems.accept(
        location + ".id is " + JsonText.abbreviate(id) + " (expected 1.." + ID_MAX + ")");
    return KeaConfig.Subnet.INVALID_ID;
  }

  private KeaConfig.Selectors parseSelectors(JsonNode node, String location) {
    return new KeaConfig.Selectors(
        parseRelays(node.path("relay"), location + ".relay"),
        parseInterfaceId(node.path("interface-id"), location));
  }

  private List<Bytes> parseInterfaceId(JsonNode id, String location) {
    String text = id.asText("");
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (!id.isMissingNode()
        && (!id.isTextual() || utf8.length > UpdateLimits.LINK_INTERFACE_ID_BYTES_MAX)) {
      problems.accept(
          "%s.interface-id is %s (expected a string of at most %s bytes)"
              .formatted(
                  location, JsonText.abbreviate(id), UpdateLimits.LINK_INTERFACE_ID_BYTES_MAX));
      return List.of();
    }
    // Kea compares bytes. After parsing, the escape of one byte looks like a character of UTF-8.
    if (utf8.length > text.length() && text.chars().allMatch(c -> c <= 0xff)) {
      return List.of(Bytes.wrap(utf8), Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1)));
    }
    return text.isEmpty() ? List.of() : List.of(Bytes.wrap(utf8));
  }

  private List<Ipv6Address> parseRelays(JsonNode relay, String location) {
    List<Ipv6Address> relays = new ArrayList<>();
    if (relay.has("ip-address")) {
      parseInto(
          relay.get("ip-address"), location + ".ip-address", KeaPrefixParser::parseAddress, relays);
    }
    forEachElement(
        relay,
        location,
        "ip-addresses",
        (address, jsonPath) -> parseInto(address, jsonPath, KeaPrefixParser::parseAddress, relays));
    // Kea prints :: where no relay is configured.
    relays.removeIf(Ipv6Address::isUnspecified);
    return List.copyOf(relays);
  }

  private <T> void parseInto(
      JsonNode text, String location, Function<String, T> parse, List<T> into) {
    if (text.isTextual()) {
      parseInto(text.textValue(), location, parse, into);
    } else {
      problems.accept(location + " is " + JsonText.abbreviate(text) + " (expected a string)");
    }
  }

  private <T> void parseInto(
      String text, String location, Function<String, T> parse, List<T> into) {
    try {
      into.add(parse.apply(text.strip()));
    } catch (IllegalArgumentException e) {
      problems.accept(location + ": " + e.getMessage());
    }
  }

  private interface ElementVisitor {
    void visit(JsonNode element, String location);
  }

  private void forEachElement(JsonNode node, String location, String key, ElementVisitor visitor) {
    JsonNode list = node.path(key);
    if (!list.isArray() && !list.isMissingNode()) {
      problems.accept(location + "." + key + " is not a list (expected [ ... ])");
    }
    for (int i = 0; list.isArray() && i < list.size(); i++) {
      visitor.visit(list.get(i), location + "." + key + "[" + i + "]");
    }
  }
}
