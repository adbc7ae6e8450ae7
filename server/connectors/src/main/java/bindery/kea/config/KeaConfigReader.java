package bindery.kea.config;

import bindery.kea.syntax.KeaFormatException;
import bindery.kea.syntax.KeaPrefixParser;
import bindery.kea.syntax.KeaText;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.UpdateLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Converts the subnets and shared networks of a Kea configuration to links. Subnets with the same
 * prefix form one link. Invalid entries are reported and do not block the others.
 */
public final class KeaConfigReader {
  private static final char REPLACEMENT_CHARACTER = '\ufffd';

  private final String source;
  private final List<String> problems;
  private final Map<Long, String> locationsById = new HashMap<>();
  private final Map<KeaPrefixParser.Written, String> locationsByPrefix = new HashMap<>();
  private long nextId = 1;

  private KeaConfigReader(String source, List<String> problems) {
    this.source = source;
    this.problems = new ArrayList<>(problems);
  }

  /** Reads the kea-dhcp6 configuration file of the server with this source name. */
  public static KeaConfigLinks read(Path file, String source)
      throws IOException, KeaFormatException {
    return read(
        KeaConfigParser.parseFile(file, included -> {}, KeaConfigParser.SUBNETS_MAX), source);
  }

  public static KeaConfigLinks read(KeaConfig config, String source) {
    KeaConfigReader reader = new KeaConfigReader(source, config.problems());
    if (config.isTruncated()) {
      reader.problems.add(0, KeaConfigParser.describeLimit() + "; raise -Xmx in BINDERY_JAVA_OPTS");
    }
    List<KeaLink> links = reader.buildLinks(config);
    return new KeaConfigLinks(
        links,
        reader.problems.stream().map(problem -> config.origin() + ": " + problem).toList(),
        !config.isFromServer() && config.hasConfigDatabase());
  }

  private List<KeaLink> buildLinks(KeaConfig config) {
    // Subnets without an id are numbered in Kea's reading order: shared networks first.
    List<KeaLink> networks = new ArrayList<>();
    for (int i = 0; i < config.networks().size(); i++) {
      KeaConfig.Network network = config.networks().get(i);
      String location = "Dhcp6.shared-networks[" + i + "]";
      LinkBuilder builder = new LinkBuilder();
      for (int j = 0; j < network.subnets().size(); j++) {
        addSubnet(network.subnets().get(j), location + ".subnet6[" + j + "]", builder);
      }
      if (!network.name().isEmpty() && !builder.subnetIds.isEmpty()) {
        builder.add(network.selectors());
        String name =
            config.isFromServer() ? KeaText.decodeJsonString(network.name()) : network.name();
        networks.add(builder.build(linkName(name, location, builder)));
      }
    }
    List<KeaLink> links = new ArrayList<>();
    for (int i = 0; i < config.subnets().size(); i++) {
      LinkBuilder builder = new LinkBuilder();
      addSubnet(config.subnets().get(i), "Dhcp6.subnet6[" + i + "]", builder);
      if (!builder.subnetIds.isEmpty()) {
        links.add(builder.build(source + "/" + builder.subnetIds.get(0)));
      }
    }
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

  private void addSubnet(KeaConfig.Subnet subnet, String jsonPath, LinkBuilder builder) {
    long id = subnet.id() == 0 ? nextId++ : subnet.id();
    KeaPrefixParser.Written prefix = subnet.prefix();
    if (id == KeaConfig.Subnet.INVALID_ID || prefix == null) {
      return;
    }
    String location = SubnetParser.describe(subnet.text(), jsonPath);
    String sameId = locationsById.putIfAbsent(id, jsonPath);
    String samePrefix = locationsByPrefix.putIfAbsent(prefix, jsonPath);
    if (sameId != null) {
      problems.add(
          "%s.id is %s, the same as %s.id (expected a unique id for each subnet)"
              .formatted(location, id, sameId));
    } else if (samePrefix != null) {
      problems.add(
          "%s.subnet is %s, the same as %s.subnet (expected a unique prefix for each subnet)"
              .formatted(location, prefix.prefix(), samePrefix));
    } else {
      builder.subnetIds.add(id);
      builder.prefixes.add(prefix.prefix());
      builder.pools.addAll(subnet.pools());
      builder.add(subnet.selectors());
    }
  }

  private static final class LinkBuilder {
    private final List<Ipv6Prefix> prefixes = new ArrayList<>();
    private final List<Ipv6Prefix> pools = new ArrayList<>();
    private final List<Ipv6Address> relays = new ArrayList<>();
    private final List<Long> subnetIds = new ArrayList<>();
    private final Set<Bytes> interfaceIds = new LinkedHashSet<>();

    private void add(KeaConfig.Selectors selectors) {
      relays.addAll(selectors.relays());
      interfaceIds.addAll(selectors.interfaceIds());
    }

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
