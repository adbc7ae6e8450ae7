package bindery.kea.link;

import bindery.kea.config.KeaLink;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.v1.Link;
import bindery.v1.Prefix;
import bindery.v1.SourceInterfaceId;
import bindery.v1.SourceSubnet;
import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;

/**
 * Holds the prefixes, pools, aliases, interface-ids and subnet ids of a link, keeping one source's
 * subnet ids separate from those of other sources. Mutable and not thread-safe.
 */
final class LinkContents {
  private static final Comparator<SourceSubnet> SUBNET_ORDER =
      Comparator.comparing(SourceSubnet::getSource).thenComparing(SourceSubnet::getSubnetId);
  private static final Comparator<SourceInterfaceId> INTERFACE_ID_ORDER =
      Comparator.comparing(SourceInterfaceId::getSource)
          .thenComparing(
              SourceInterfaceId::getInterfaceId, ByteString.unsignedLexicographicalComparator());

  final Set<Ipv6Prefix> prefixes = new SortedArraySet<>(Comparator.naturalOrder());
  final Set<Ipv6Prefix> pools = new SortedArraySet<>(Comparator.naturalOrder());
  final Set<Ipv6Address> aliases = new SortedArraySet<>(Comparator.naturalOrder());
  final Set<Long> subnetIds = new SortedArraySet<>(Comparator.naturalOrder());
  final Set<SourceSubnet> otherSourceSubnets = new SortedArraySet<>(SUBNET_ORDER);
  final Set<SourceInterfaceId> interfaceIds = new SortedArraySet<>(INTERFACE_ID_ORDER);

  static LinkContents of(Link link, String source) {
    LinkContents contents = new LinkContents();
    link.getPrefixesList().forEach(prefix -> contents.prefixes.add(fromProto(prefix)));
    link.getPoolsList().forEach(pool -> contents.pools.add(fromProto(pool)));
    link.getAliasesList()
        .forEach(alias -> contents.aliases.add(Ipv6Address.of(alias.toByteArray())));
    for (SourceSubnet subnet : link.getSubnetsList()) {
      if (subnet.getSource().equals(source)) {
        contents.subnetIds.add(subnet.getSubnetId());
      } else {
        contents.otherSourceSubnets.add(subnet);
      }
    }
    contents.interfaceIds.addAll(link.getInterfaceIdsList());
    return contents;
  }

  LinkContents copy() {
    LinkContents copy = new LinkContents();
    copy.add(this);
    return copy;
  }

  void add(LinkContents added) {
    addRanges(added);
    subnetIds.addAll(added.subnetIds);
    otherSourceSubnets.addAll(added.otherSourceSubnets);
  }

  void addRanges(LinkContents added) {
    prefixes.addAll(added.prefixes);
    pools.addAll(added.pools);
    aliases.addAll(added.aliases);
    interfaceIds.addAll(added.interfaceIds);
  }

  /** Adds a configured link. */
  void add(KeaLink link, String source) {
    for (Bytes id : link.interfaceIds()) {
      interfaceIds.add(
          SourceInterfaceId.newBuilder()
              .setSource(source)
              .setInterfaceId(ByteString.copyFrom(id.toArray()))
              .build());
    }
    prefixes.addAll(link.prefixes());
    pools.addAll(link.pools());
    subnetIds.addAll(link.subnetIds());
    // An address inside the prefixes needs no alias.
    link.relays().stream()
        .filter(relay -> prefixes.stream().noneMatch(prefix -> prefix.contains(relay)))
        .forEach(aliases::add);
  }

  void clearRanges() {
    prefixes.clear();
    pools.clear();
    aliases.clear();
  }

  void removeInterfaceIds(String source) {
    interfaceIds.removeIf(id -> id.getSource().equals(source));
  }

  Link toLink(String name, String source) {
    Link.Builder link = Link.newBuilder().setName(name);
    prefixes.forEach(prefix -> link.addPrefixes(toProto(prefix)));
    pools.forEach(pool -> link.addPools(toProto(pool)));
    aliases.forEach(alias -> link.addAliases(ByteString.copyFrom(alias.toArray())));
    otherSourceSubnets.forEach(link::addSubnets);
    subnetIds.forEach(
        id -> link.addSubnets(SourceSubnet.newBuilder().setSource(source).setSubnetId(id)));
    interfaceIds.forEach(link::addInterfaceIds);
    return link.build();
  }

  private static Ipv6Prefix fromProto(Prefix prefix) {
    return new Ipv6Prefix(Ipv6Address.of(prefix.getAddress().toByteArray()), prefix.getLength());
  }

  private static Prefix toProto(Ipv6Prefix prefix) {
    return Prefix.newBuilder()
        .setAddress(ByteString.copyFrom(prefix.address().toArray()))
        .setLength(prefix.length())
        .build();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LinkContents contents
        && prefixes.equals(contents.prefixes)
        && pools.equals(contents.pools)
        && aliases.equals(contents.aliases)
        && interfaceIds.equals(contents.interfaceIds)
        && subnetIds.equals(contents.subnetIds)
        && otherSourceSubnets.equals(contents.otherSourceSubnets);
  }

  @Override
  public int hashCode() {
    return Objects.hash(prefixes, pools, aliases, subnetIds, otherSourceSubnets, interfaceIds);
  }
}
