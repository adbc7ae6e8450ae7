package bindery.kea;

import bindery.feeder.FileSignature;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.UpdateLimits;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Parses a kea-dhcp6 configuration and extracts its subnets and shared networks as links.
 *
 * <p>The input is a response to {@code config-get}, or Kea's extended JSON ({@link KeaSyntax}).
 * Only {@code subnet6} and {@code shared-networks} are read, with their {@code pd-pools}, {@code
 * interface-id} and {@code relay} addresses (also the older {@code ip-address}), and the HA hook's
 * {@code wait-backup-ack}. Subnets with the same prefix form one link. Invalid entries are reported
 * and do not block the others.
 */
public final class KeaConfigReader {
  private static final String BYTE_ORDER_MARK = "\ufeff";

  private static final char REPLACEMENT_CHARACTER = '\ufffd';

  private static final long ID_MAX = 0xffff_fffeL;

  private final String source;
  private final List<String> problems = new ArrayList<>();
  private final Map<Long, String> locationsById = new HashMap<>();
  private final Map<KeaPrefixParser.Written, String> locationsByPrefix = new HashMap<>();
  private long nextId = 1;

  private KeaConfigReader(String source) {
    this.source = source;
  }

  /**
   * Reads a configuration file.
   *
   * @param source the source name of this Kea server
   * @throws KeaFormatException if the file is not a kea-dhcp6 configuration
   */
  public static KeaConfigLinks read(Path file, String source)
      throws IOException, KeaFormatException {
    return read(new FileConfigProvider(file).read(), file.toString(), source);
  }

  /** Parses the configuration of a source; {@code location} names its origin in messages. */
  static KeaConfigLinks read(byte[] bytes, String location, String source)
      throws KeaFormatException {
    JsonNode root = parse(bytes, location);
    JsonNode dhcp6 = findDhcp6(root, location);
    KeaConfigReader reader = new KeaConfigReader(source);
    List<KeaLink> links = reader.parseLinks(dhcp6);
    return new KeaConfigLinks(
        links,
        reader.problems.stream().map(problem -> location + ": " + problem).toList(),
        root.has("Dhcp6") && !dhcp6.at("/config-control/config-databases").isEmpty(),
        BackupAck.of(dhcp6));
  }

  // A config-get response has {@code Dhcp6} one level deeper, or two if several servers were
  // queried.
  static JsonNode findDhcp6(JsonNode root, String location) throws KeaFormatException {
    JsonNode dhcp6 = root.path("Dhcp6");
    for (JsonNode response : root.isArray() ? root : List.of(root)) {
      dhcp6 = dhcp6.isMissingNode() ? response.path("arguments").path("Dhcp6") : dhcp6;
    }
    if (!dhcp6.isObject()) {
      throw new KeaFormatException(
          location + ": no top-level \"Dhcp6\" object (expected a kea-dhcp6 configuration)");
    }
    return dhcp6;
  }

  static JsonNode parse(byte[] bytes, String origin) throws KeaFormatException {
    // Invalid UTF-8 can only matter in a comment or a name.
    String decoded = new String(bytes, StandardCharsets.UTF_8);
    String text =
        decoded.startsWith(BYTE_ORDER_MARK) ? decoded.substring(BYTE_ORDER_MARK.length()) : decoded;
    try {
      return KeaSyntax.parse(text);
    } catch (JsonProcessingException e) {
      Optional<String> problem = FileSignature.problem(bytes);
      if (problem.isPresent()) {
        throw new KeaFormatException(origin + ": not JSON: " + problem.get(), e);
      }
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      String location = IncludeExpander.locate(text, origin, line) + ": ";
      throw new KeaFormatException(location + "not JSON: " + JsonText.describeError(e), e);
    }
  }

  private List<KeaLink> parseLinks(JsonNode dhcp6) {
    // Subnets without an id are numbered in Kea's reading order: shared networks first.
    List<KeaLink> networks = new ArrayList<>();
    forEachElement(
        dhcp6,
        "Dhcp6",
        "shared-networks",
        (network, location) -> {
          LinkBuilder builder = new LinkBuilder();
          forEachElement(
              network,
              location,
              "subnet6",
              (subnet, jsonPath) -> parseSubnet(subnet, jsonPath, builder));
          String name = network.path("name").asText("");
          if (name.isEmpty()) {
            problems.add(location + ": the shared network has no name (expected a \"name\" key)");
          } else if (!builder.subnetIds.isEmpty()) {
            parseSelectors(network, location, builder);
            networks.add(builder.build(linkName(name, location, builder)));
          }
        });
    List<KeaLink> links = new ArrayList<>();
    forEachElement(
        dhcp6,
        "Dhcp6",
        "subnet6",
        (subnet, location) -> {
          LinkBuilder builder = new LinkBuilder();
          parseSubnet(subnet, location, builder);
          if (!builder.subnetIds.isEmpty()) {
            links.add(builder.build(source + "/" + builder.subnetIds.get(0)));
          }
        });
    links.addAll(networks);
    return joinByPrefix(links);
  }

  // Kea accepts one prefix several times if the host bits differ.
  private static List<KeaLink> joinByPrefix(List<KeaLink> links) {
    Map<Ipv6Prefix, LinkBuilder> byPrefix = new HashMap<>();
    List<Map.Entry<LinkBuilder, String>> names = new ArrayList<>();
    for (KeaLink link : links) {
      List<LinkBuilder> earlier =
          link.prefixes().stream().map(byPrefix::get).filter(Objects::nonNull).distinct().toList();
      LinkBuilder joined = earlier.isEmpty() ? new LinkBuilder() : earlier.get(0);
      List<KeaLink> added = new ArrayList<>();
      for (LinkBuilder other : earlier.stream().skip(1).toList()) {
        added.add(other.build(link.name()));
        names.removeIf(entry -> entry.getKey() == other);
      }
      added.add(link);
      for (KeaLink each : added) {
        joined.add(each);
        each.prefixes().forEach(prefix -> byPrefix.put(prefix, joined));
      }
      if (earlier.isEmpty()) {
        names.add(Map.entry(joined, link.name()));
      }
    }
    return names.stream().map(link -> link.getKey().build(link.getValue())).toList();
  }

  // Link names may not contain whitespace or unprintable characters.
  private String linkName(String name, String location, LinkBuilder builder) {
    if (name.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      String fallbackName = source + "/" + builder.subnetIds.get(0);
      problems.add(
          location
              + ".name is not valid UTF-8, so the link is named "
              + fallbackName
              + " instead (expected UTF-8; convert the file with iconv -f WINDOWS-1252 -t UTF-8)");
      return fallbackName;
    }
    String visible = name.replaceAll("[\\s\\p{C}\\p{Z}]", "-");
    int length = visible.codePointCount(0, visible.length());
    return visible.substring(
        0, visible.offsetByCodePoints(0, Math.min(length, UpdateLimits.LINK_NAME_MAX)));
  }

  private void parseSubnet(JsonNode subnet, String jsonPath, LinkBuilder builder) {
    String text = subnet.path("subnet").asText("");
    String location = text.isEmpty() ? jsonPath : "subnet " + text + ", " + jsonPath;
    long id = parseSubnetId(subnet.path("id"), location);
    List<KeaPrefixParser.Written> prefix = new ArrayList<>();
    parseInto(
        subnet.path("subnet"),
        location + ".subnet",
        subnetText -> KeaPrefixParser.parseWritten(subnetText.replaceAll("[ \\t]", "")),
        prefix);
    if (id == 0 || prefix.isEmpty()) {
      return;
    }
    String sameId = locationsById.putIfAbsent(id, jsonPath);
    String samePrefix = locationsByPrefix.putIfAbsent(prefix.get(0), jsonPath);
    if (sameId != null) {
      problems.add(
          "%s.id is %s, the same as %s.id (expected a unique id for each subnet)"
              .formatted(location, id, sameId));
    } else if (samePrefix != null) {
      problems.add(
          "%s.subnet is %s, the same as %s.subnet (expected a unique prefix for each subnet)"
              .formatted(location, prefix.get(0).prefix(), samePrefix));
    } else {
      builder.subnetIds.add(id);
      builder.prefixes.add(prefix.get(0).prefix());
      forEachElement(
          subnet,
          location,
          "pd-pools",
          (pool, poolPath) ->
              parseInto(
                  pool.path("prefix").asText() + "/" + pool.path("prefix-len").asText(),
                  poolPath,
                  KeaPrefixParser::parse,
                  builder.pools));
      parseSelectors(subnet, location, builder);
    }
  }

  // Returns 0 if the id is invalid. Kea assigns the next number if the id is missing or 0.
  private long parseSubnetId(JsonNode id, String location) {
    if (id.isMissingNode() || (id.isIntegralNumber() && id.longValue() == 0)) {
      return nextId++;
    }
    if (id.isIntegralNumber()
        && id.canConvertToLong()
        && id.longValue() > 0
        && id.longValue() <= ID_MAX) {
      return id.longValue();
    }
    problems.add(location + ".id is " + JsonText.abbreviate(id) + " (expected 1.." + ID_MAX + ")");
    return 0;
  }

  private void parseSelectors(JsonNode node, String location, LinkBuilder builder) {
    parseRelays(node, location, builder);
    JsonNode id = node.path("interface-id");
    String text = id.asText("");
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    if (!id.isMissingNode()
        && (!id.isTextual() || utf8.length > UpdateLimits.LINK_INTERFACE_ID_BYTES_MAX)) {
      problems.add(
          "%s.interface-id is %s (expected a string of at most %s bytes)"
              .formatted(
                  location, JsonText.abbreviate(id), UpdateLimits.LINK_INTERFACE_ID_BYTES_MAX));
    } else if (!text.isEmpty()) {
      // Kea compares bytes. After parsing, the escape of one byte looks like a character of UTF-8.
      builder.interfaceIds.add(Bytes.wrap(utf8));
      if (text.chars().allMatch(c -> c <= 0xff)) {
        builder.interfaceIds.add(Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1)));
      }
    }
  }

  private void parseRelays(JsonNode node, String location, LinkBuilder builder) {
    JsonNode relay = node.path("relay");
    List<Ipv6Address> relays = new ArrayList<>();
    if (relay.has("ip-address")) {
      parseInto(
          relay.get("ip-address"),
          location + ".relay.ip-address",
          KeaPrefixParser::parseAddress,
          relays);
    }
    forEachElement(
        relay,
        location + ".relay",
        "ip-addresses",
        (address, jsonPath) -> parseInto(address, jsonPath, KeaPrefixParser::parseAddress, relays));
    // Kea prints :: where no relay is configured.
    relays.removeIf(Ipv6Address::isUnspecified);
    builder.relays.addAll(relays);
  }

  private <T> void parseInto(
      JsonNode text, String location, Function<String, T> parse, List<T> into) {
    if (text.isTextual()) {
      parseInto(text.textValue(), location, parse, into);
    } else {
      problems.add(
          location + " is " + (text.isMissingNode() ? "missing" : text) + " (expected a string)");
    }
  }

  private <T> void parseInto(
      String text, String location, Function<String, T> parse, List<T> into) {
    try {
      into.add(parse.apply(text.strip()));
    } catch (IllegalArgumentException e) {
      problems.add(location + ": " + e.getMessage());
    }
  }

  private interface ElementVisitor {
    void visit(JsonNode element, String location);
  }

  private void forEachElement(JsonNode node, String location, String key, ElementVisitor visitor) {
    JsonNode list = node.path(key);
    if (!list.isArray() && !list.isMissingNode()) {
      problems.add(location + "." + key + " is not a list (expected [ ... ])");
    }
    for (int i = 0; list.isArray() && i < list.size(); i++) {
      visitor.visit(list.get(i), location + "." + key + "[" + i + "]");
    }
  }

  private static final class LinkBuilder {
    private final List<Ipv6Prefix> prefixes = new ArrayList<>();
    private final List<Ipv6Prefix> pools = new ArrayList<>();
    private final List<Ipv6Address> relays = new ArrayList<>();
    private final List<Long> subnetIds = new ArrayList<>();
    private final Set<Bytes> interfaceIds = new LinkedHashSet<>();

    private void add(KeaLink link) {
      prefixes.addAll(link.prefixes());
      pools.addAll(link.pools());
      relays.addAll(link.relays());
      subnetIds.addAll(link.subnetIds());
      interfaceIds.addAll(link.interfaceIds());
    }

    private KeaLink build(String name) {
      return new KeaLink(name, prefixes, pools, relays, subnetIds, List.copyOf(interfaceIds));
    }
  }
}
