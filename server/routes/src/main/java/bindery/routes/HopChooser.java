package bindery.routes;

import bindery.base.NextHopRule;
import bindery.model.Bytes;
import bindery.routes.ClientLocation.Hop;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the hop of a client's relay path that belongs to this host. The first row that applies
 * decides.
 *
 * <pre>
 *   the hop                                               further evidence
 * 1 has a relay-ID, link-address or source of this host
 * 2 forwards for a relay on a connected network           its Interface-ID or --interface is that
 *                                                         network's port, or the link is named
 * 3 forwards for a relay, and has no link-address         its Interface-ID is a port's name, and
 *                                                         the link is named
 * </pre>
 *
 * <p>Rows 2 and 3 exist because such a hop has the link-address {@code ::} (RFC 8415 19.1.2), and
 * Kea does not store the source address. They do not apply if this host is on the client's link.
 */
final class HopChooser {
  private final InterfaceSnapshot host;
  private final Optional<String> device;
  private final NamedLinks named;

  HopChooser(InterfaceSnapshot host, Optional<String> device, NamedLinks named) {
    this.host = host;
    this.device = device;
    this.named = named;
  }

  /** Returns this host's hop; empty if only other relays forwarded the message. */
  Optional<Hop> findOwn(ClientLocation location) {
    List<Hop> hops = location.hops();
    return find(hops, Hop::hasOwnRelayId)
        .or(() -> find(hops, hop -> host.hasAddress(hop.link())))
        .or(
            () ->
                find(
                    hops,
                    hop -> NextHopRule.isValid(hop.sender()) && host.hasAddress(hop.sender())))
        .or(() -> findUpstream(hops, location.nearest()));
  }

  private Optional<Hop> findUpstream(List<Hop> hops, Hop nearest) {
    List<Hop> upstream = hops.subList(0, hops.indexOf(nearest));
    if (upstream.isEmpty() || !host.onLink(nearest.link()).isEmpty()) {
      return Optional.empty();
    }
    boolean isNamed = named.includes(nearest.link(), host);
    return find(upstream, hop -> isFromNeighbor(hop, isNamed))
        .or(() -> find(upstream, hop -> isNamed && namesPort(hop)));
  }

  private boolean isFromNeighbor(Hop hop, boolean isNamed) {
    for (HostInterface port : host.onLink(hop.peer())) {
      boolean isConfirmed =
          host.findById(hop.interfaceId()).filter(port::equals).isPresent()
              || device.map(port.name()::equals).orElse(isNamed);
      if (isConfirmed && (hop.link().isUnspecified() || port.isOnLink(hop.link()))) {
        return true;
      }
    }
    return false;
  }

  private boolean namesPort(Hop hop) {
    Bytes id = hop.interfaceId();
    return hop.link().isUnspecified() && id != null && host.findByNameId(id).isPresent();
  }

  private static Optional<Hop> find(List<Hop> hops, Predicate<Hop> wanted) {
    return hops.stream().filter(wanted).findFirst();
  }
}
