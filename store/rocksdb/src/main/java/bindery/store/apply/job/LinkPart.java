package bindery.store.apply.job;

import bindery.log.v1.Link;
import bindery.log.v1.Outliers;
import bindery.log.v1.SourceInterfaceId;
import bindery.log.v1.SourceSubnet;
import bindery.model.Ipv6Prefix;
import bindery.store.model.Topology;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Describes one part of a link's definition by which {@code LinkResolver} can select the link. */
sealed interface LinkPart {
  /** A pool, an on-link prefix, or an alias as a /128. */
  record Range(Ipv6Prefix prefix, boolean isPool) implements LinkPart {
    Range(Topology.LinkRange range) {
      this(range.prefix(), range.isPool());
    }
  }

  record Subnet(SourceSubnet id) implements LinkPart {}

  record InterfaceId(SourceInterfaceId id) implements LinkPart {}

  record Name(String name) implements LinkPart {}

  /** Returns the parts of a link in a defined order; none if the link does not exist. */
  static Set<LinkPart> of(Topology topology, int id) {
    Set<LinkPart> parts = new LinkedHashSet<>();
    Link link = topology.byId(id).orElse(null);
    if (link != null) {
      parts.add(new Name(link.getName()));
      Topology.forEachRange(link, range -> parts.add(new Range(range)));
      link.getSubnetsList().forEach(subnet -> parts.add(new Subnet(subnet)));
      link.getInterfaceIdsList().forEach(port -> parts.add(new InterfaceId(port)));
    }
    return parts;
  }

  /** Converts a link's outliers to parts, so that they can be compared with other links' parts. */
  static List<LinkPart> of(Outliers outliers) {
    List<LinkPart> parts = new ArrayList<>();
    outliers.getLeasesList().forEach(range -> parts.add(new Range(Topology.of(range), true)));
    outliers.getRelaysList().forEach(range -> parts.add(new Range(Topology.of(range), false)));
    outliers.getSubnetsList().forEach(subnet -> parts.add(new Subnet(subnet)));
    outliers.getNamesList().forEach(name -> parts.add(new Name(name)));
    return parts;
  }
}
