package bindery.kea.config;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.List;

/**
 * Describes one link of a Kea configuration: a shared network or a standalone subnet.
 *
 * @param name the shared network's name, otherwise {@code SOURCE/SUBNET-ID}
 * @param prefixes the subnets
 * @param pools the prefix delegation pools
 * @param relays relay addresses, including those inside the prefixes
 * @param subnetIds Kea's subnet ids, in the order of the prefixes
 * @param interfaceIds the values of option 18 by which Kea chooses these subnets
 */
public record KeaLink(
    String name,
    List<Ipv6Prefix> prefixes,
    List<Ipv6Prefix> pools,
    List<Ipv6Address> relays,
    List<Long> subnetIds,
    List<Bytes> interfaceIds) {
  public KeaLink {
    prefixes = List.copyOf(prefixes);
    pools = List.copyOf(pools);
    relays = List.copyOf(relays);
    subnetIds = List.copyOf(subnetIds);
    interfaceIds = List.copyOf(interfaceIds);
  }
}
