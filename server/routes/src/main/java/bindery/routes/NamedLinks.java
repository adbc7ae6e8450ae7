package bindery.routes;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.InterfaceSnapshot;
import java.util.List;

/**
 * Decides which relays the operator means by the addresses of {@code --link}.
 *
 * <p>An address stands for all relays in its /64, unless it identifies a single relay. It does so
 * if this host or another named address is in that /64, or if this host is named by a loopback
 * address.
 */
record NamedLinks(List<Ipv6Address> addresses) {
  private static final int LINK_LENGTH = 64;

  boolean includes(Ipv6Address linkAddress, InterfaceSnapshot host) {
    if (addresses.contains(linkAddress)) {
      return true;
    }
    Ipv6Prefix network = new Ipv6Prefix(linkAddress.masked(LINK_LENGTH), LINK_LENGTH);
    return addresses.stream().filter(network::contains).distinct().count() == 1
        && !host.hasAddressIn(network)
        && addresses.stream().noneMatch(own -> host.hasAddress(own) && host.onLink(own).isEmpty());
  }
}
