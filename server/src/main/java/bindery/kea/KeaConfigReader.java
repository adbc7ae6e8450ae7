package bindery.kea;

import bindery.feeder.FileSignature;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.UpdateLimits;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The links that a configuration of kea-dhcp6 describes.
 *
 * <p>The file is JSON with Kea's liberties: comments of the forms {@code //}, {@code #} and {@code
 * /* *}{@code /}, and trailing commas; or what Kea answers to {@code config-get}. Read are {@code
 * subnet6} and {@code shared-networks} with their subnets, {@code pd-pools} and {@code relay}
 * addresses (of the older form {@code ip-address} too); everything else is left alone. What cannot
 * be taken is named, and holds up nothing else. One thread, one configuration.
 */
public final class KeaConfigReader {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .enable(JsonReadFeature.ALLOW_YAML_COMMENTS)
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .enable(JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS)
          .enable(JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS)
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /** What editors put at the front of UTF-8. */
  private static final String MARK = "\ufeff";

  /** What stands for octets that are no UTF-8. */
  private static final char NO_CHARACTER = '\ufffd';

  private static final long ID_MAX = 0xffff_fffeL;

  private final String source;
  private final List<String> problems = new ArrayList<>();
  private final Map<Long, String> places = new HashMap<>();
  private final Map<Ipv6Prefix, String> prefixPlaces = new HashMap<>();
  private long nextId = 1;

  private KeaConfigReader(String source) {
    this.source = source;
  }

  /**
   * Reads a configuration file.
   *
   * @param source the name under which that Kea feeds
   * @throws IOException if the file cannot be read
   * @throws KeaFormatException if it is no such configuration at all
   */
  public static KeaLinks read(Path file, String source) throws IOException, KeaFormatException {
    return read(new ConfigPath(file).read(), file.toString(), source);
  }

  /**
   * Reads a configuration.
   *
   * @param place where it was had from, for messages
   * @param source the name under which that Kea feeds
   * @throws KeaFormatException as of a file
   */
  static KeaLinks read(byte[] octets, String place, String source) throws KeaFormatException {
    JsonNode top = parse(octets, place);
    JsonNode dhcp6 = dhcp6(top);
    if (!dhcp6.isObject()) {
      throw new KeaFormatException(
          place + ": no object \"Dhcp6\" at the top (expected a configuration of kea-dhcp6)");
    }
    KeaConfigReader reader = new KeaConfigReader(source);
    List<KeaLink> links = reader.links(dhcp6);
    return new KeaLinks(
        links,
        reader.problems.stream().map(problem -> place + ": " + problem).toList(),
        top.has("Dhcp6") && !dhcp6.at("/config-control/config-databases").isEmpty());
  }

  // An answer to config-get has it one level down, or two where several servers were asked.
  private static JsonNode dhcp6(JsonNode top) {
    JsonNode dhcp6 = top.path("Dhcp6");
    for (JsonNode answer : top.isArray() ? top : List.of(top)) {
      dhcp6 = dhcp6.isMissingNode() ? answer.path("arguments").path("Dhcp6") : dhcp6;
    }
    return dhcp6;
  }

  private static JsonNode parse(byte[] octets, String origin) throws KeaFormatException {
    // An octet that is no UTF-8 can matter in a comment or a name only.
    String read = new String(octets, StandardCharsets.UTF_8);
    String text = read.startsWith(MARK) ? read.substring(MARK.length()) : read;
    try {
      return MAPPER.readTree(text);
    } catch (JsonProcessingException e) {
      Optional<String> problem = FileSignature.problem(octets);
      if (problem.isPresent()) {
        throw new KeaFormatException(origin + ": not JSON: " + problem.get(), e);
      }
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      String place = ConfigIncludes.place(text, origin, line) + ": ";
      throw new KeaFormatException(place + "not JSON: " + JsonText.fault(e), e);
    }
  }

  private List<KeaLink> links(JsonNode dhcp6) {
    // Subnets without ids are numbered in the order in which Kea reads them: networks first.
    List<KeaLink> networks = new ArrayList<>();
    each(
        dhcp6,
        "Dhcp6",
        "shared-networks",
        (network, place) -> {
          Draft draft = new Draft();
          each(network, place, "subnet6", (subnet, at) -> takeSubnet(subnet, at, draft));
          String name = network.path("name").asText("");
          if (name.isEmpty()) {
            problems.add(place + ": a shared network without a name (expected a name)");
          } else if (!draft.subnetIds.isEmpty()) {
            takeRelays(network, place, draft);
            networks.add(draft.link(linkName(name, place, draft)));
          }
        });
    List<KeaLink> links = new ArrayList<>();
    each(
        dhcp6,
        "Dhcp6",
        "subnet6",
        (subnet, place) -> {
          Draft draft = new Draft();
          takeSubnet(subnet, place, draft);
          if (!draft.subnetIds.isEmpty()) {
            links.add(draft.link(source + "/" + draft.subnetIds.get(0)));
          }
        });
    links.addAll(networks);
    return links;
  }

  // Names of links have neither blanks nor what cannot be printed.
  private String linkName(String name, String place, Draft draft) {
    if (name.indexOf(NO_CHARACTER) >= 0) {
      String other = source + "/" + draft.subnetIds.get(0);
      problems.add(
          place
              + ".name is not UTF-8, so its link is called "
              + other
              + " (expected UTF-8, as iconv -f WINDOWS-1252 -t UTF-8 makes it)");
      return other;
    }
    String visible = name.replaceAll("[\\s\\p{C}\\p{Z}]", "-");
    int length = visible.codePointCount(0, visible.length());
    return visible.substring(
        0, visible.offsetByCodePoints(0, Math.min(length, UpdateLimits.LINK_NAME_MAX)));
  }

  private void takeSubnet(JsonNode subnet, String at, Draft draft) {
    String text = subnet.path("subnet").asText("");
    String place = text.isEmpty() ? at : "subnet " + text + ", " + at;
    long id = id(subnet.path("id"), place);
    List<Ipv6Prefix> prefix = new ArrayList<>();
    take(
        subnet.path("subnet"),
        place + ".subnet",
        written -> KeaPrefix.parse(written.replaceAll("[ \\t]", "")),
        prefix);
    if (id == 0 || prefix.isEmpty()) {
      return;
    }
    String sameId = places.putIfAbsent(id, at);
    String samePrefix = prefixPlaces.putIfAbsent(prefix.get(0), at);
    if (sameId != null) {
      problems.add(
          place + ".id is " + id + ", as " + sameId + ".id is (expected another of each subnet)");
    } else if (samePrefix != null) {
      problems.add(
          place
              + ".subnet is "
              + prefix.get(0)
              + ", as "
              + samePrefix
              + ".subnet is (expected another of each subnet)");
    } else {
      draft.subnetIds.add(id);
      draft.prefixes.addAll(prefix);
      each(
          subnet,
          place,
          "pd-pools",
          (pool, in) ->
              take(
                  pool.path("prefix").asText() + "/" + pool.path("prefix-len").asText(),
                  in,
                  KeaPrefix::parse,
                  draft.pools));
      takeRelays(subnet, place, draft);
    }
  }

  // 0 if it is none; without one, and with 0, Kea gives the next number.
  private long id(JsonNode id, String place) {
    if (id.isMissingNode() || (id.isIntegralNumber() && id.longValue() == 0)) {
      return nextId++;
    }
    if (id.isIntegralNumber()
        && id.canConvertToLong()
        && id.longValue() > 0
        && id.longValue() <= ID_MAX) {
      return id.longValue();
    }
    problems.add(place + ".id is " + JsonText.shown(id) + " (expected 1.." + ID_MAX + ")");
    return 0;
  }

  private void takeRelays(JsonNode node, String place, Draft draft) {
    JsonNode relay = node.path("relay");
    List<Ipv6Address> relays = new ArrayList<>();
    if (relay.has("ip-address")) {
      take(relay.get("ip-address"), place + ".relay.ip-address", Ipv6Address::parse, relays);
    }
    each(
        relay,
        place + ".relay",
        "ip-addresses",
        (address, at) -> take(address, at, Ipv6Address::parse, relays));
    // Kea prints :: where no relay is configured.
    relays.removeIf(Ipv6Address::isUnspecified);
    draft.relays.addAll(relays);
  }

  private <T> void take(JsonNode text, String place, Function<String, T> parse, List<T> into) {
    if (text.isTextual()) {
      take(text.textValue(), place, parse, into);
    } else {
      problems.add(
          place + " is " + (text.isMissingNode() ? "missing" : text) + " (expected a text)");
    }
  }

  private <T> void take(String text, String place, Function<String, T> parse, List<T> into) {
    try {
      into.add(parse.apply(text.strip()));
    } catch (IllegalArgumentException e) {
      problems.add(place + ": " + e.getMessage());
    }
  }

  private interface Taker {
    void take(JsonNode element, String place);
  }

  private void each(JsonNode node, String place, String key, Taker taker) {
    JsonNode list = node.path(key);
    if (!list.isArray() && !list.isMissingNode()) {
      problems.add(place + "." + key + " is no list (expected [ ... ])");
    }
    for (int i = 0; list.isArray() && i < list.size(); i++) {
      taker.take(list.get(i), place + "." + key + "[" + i + "]");
    }
  }

  private static final class Draft {
    private final List<Ipv6Prefix> prefixes = new ArrayList<>();
    private final List<Ipv6Prefix> pools = new ArrayList<>();
    private final List<Ipv6Address> relays = new ArrayList<>();
    private final List<Long> subnetIds = new ArrayList<>();

    private KeaLink link(String name) {
      return new KeaLink(name, prefixes, pools, relays, subnetIds);
    }
  }
}
