package bindery.cli.admin;

import bindery.base.OpaqueId;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.util.Plural;
import bindery.v1.Link;
import bindery.v1.Prefix;
import bindery.v1.SourceInterfaceId;
import bindery.v1.SourceSubnet;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;

/** Formats links as table rows and JSON, and converts their prefixes and addresses to protobuf. */
final class LinkFormatter {
  static final List<String> HEADINGS =
      List.of("NAME", "PREFIXES", "POOLS", "ALIASES", "SUBNETS", "VERSION");

  private LinkFormatter() {}

  static List<String> row(Link link) {
    return List.of(
        link.getName(),
        join(prefixes(link.getPrefixesList())),
        join(prefixes(link.getPoolsList())),
        join(aliases(link)),
        join(
            Stream.concat(
                    link.getSubnetsList().stream()
                        .map(subnet -> subnet.getSource() + ":" + subnet.getSubnetId()),
                    link.getInterfaceIdsList().stream()
                        .map(id -> id.getSource() + ":interface-id=" + text(id)))
                .toList()),
        Long.toUnsignedString(link.getVersion()));
  }

  /** Names each part of the link's definition, such as {@code pool 3fff::/32}. */
  static List<String> parts(Link link) {
    return Stream.of(
            prefixes(link.getPrefixesList()).stream().map(prefix -> "prefix " + prefix),
            prefixes(link.getPoolsList()).stream().map(pool -> "pool " + pool),
            aliases(link).stream().map(alias -> "alias " + alias),
            link.getSubnetsList().stream()
                .map(subnet -> "subnet " + subnet.getSource() + ":" + subnet.getSubnetId()),
            link.getInterfaceIdsList().stream()
                .map(id -> "interface-id " + id.getSource() + ":" + text(id)))
        .flatMap(parts -> parts)
        .toList();
  }

  static String describeMoved(long moved, long job) {
    return Plural.of(moved, "binding")
        + " moved"
        + (job == 0 ? "" : " so far; the rest are moved in the background (see bindery status)");
  }

  private static String join(List<String> values) {
    return values.isEmpty() ? "-" : String.join(",", values);
  }

  /** Formats the link as a JSON object with stable keys. */
  static String json(Link link) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    object.put("name", link.getName());
    object.put("id", Integer.toUnsignedLong(link.getId()));
    prefixes(link.getPrefixesList()).forEach(object.putArray("prefixes")::add);
    prefixes(link.getPoolsList()).forEach(object.putArray("pools")::add);
    aliases(link).forEach(object.putArray("aliases")::add);
    var subnets = object.putArray("subnets");
    for (SourceSubnet subnet : link.getSubnetsList()) {
      subnets.addObject().put("source", subnet.getSource()).put("subnet_id", subnet.getSubnetId());
    }
    var interfaceIds = object.putArray("interface_ids");
    for (SourceInterfaceId id : link.getInterfaceIdsList()) {
      interfaceIds.addObject().put("source", id.getSource()).put("interface_id", text(id));
    }
    object.put("version", link.getVersion());
    return object.toString();
  }

  private static List<String> prefixes(List<Prefix> prefixes) {
    return prefixes.stream()
        .map(prefix -> Ipv6Address.of(prefix.getAddress().toByteArray()) + "/" + prefix.getLength())
        .toList();
  }

  private static String text(SourceInterfaceId id) {
    return OpaqueId.format(id.getInterfaceId().toByteArray());
  }

  private static List<String> aliases(Link link) {
    return link.getAliasesList().stream()
        .map(alias -> Ipv6Address.of(alias.toByteArray()).toString())
        .toList();
  }

  static Prefix toProto(Ipv6Prefix prefix) {
    return Prefix.newBuilder()
        .setAddress(toProto(prefix.address()))
        .setLength(prefix.length())
        .build();
  }

  static ByteString toProto(Ipv6Address address) {
    return ByteString.copyFrom(address.toArray());
  }
}
