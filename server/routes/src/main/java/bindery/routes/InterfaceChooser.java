package bindery.routes;

import bindery.model.Bytes;
import bindery.routes.ClientLocation.Hop;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.RouteRules;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the interface for the route of one relayed client. The first row that applies decides.
 * "On link" are the interfaces on the link-address, else those on a global peer-address.
 *
 * <pre>
 *    relay   Interface-ID                      other evidence                interface
 * 1  any     (shows no other interface)        --interface, and its link     that one
 * 2  any                                       --interface, anything else    none
 * 3  other   (means nothing on this host)      one on link, or not           that one, or none
 * 4  this    none                              one on link, or not           that one, or none
 * 5  this    names one that is down                                          none
 * 6  this    identifies no usable one          one certain on link, or not   that one, or none
 * 7  this    identifies one                    it is on link, or none is     the identified one
 * 8  this    names one                         one on link, or it has no     the named one
 *                                              global address
 * 9  this    index of one with other addresses one certain on link           the one on link
 * 10 this    identifies one                    anything else                 none
 * </pre>
 *
 * <p>A name outranks the link-address, which a relay may borrow from another interface. An index
 * does not, because it can change at a reboot. It is outdated if its interface has addresses, since
 * the relay would have sent one of those. Otherwise there is no way to know.
 */
final class InterfaceChooser {

  // Allows for a DHCPv6 server whose clock is behind that of the leasequery server.
  private static final long CLOCK_SLACK_SECONDS = 30;

  private final InterfaceSnapshot host;
  private final Hop hop;
  private final boolean isOwnHop;

  sealed interface Choice {}

  record Chosen(String name) implements Choice {}

  record None(String reason) implements Choice {}

  /**
   * Creates the chooser for one client.
   *
   * @param isOwnHop true if this host added the hop; otherwise it is the one on the client's link
   */
  InterfaceChooser(InterfaceSnapshot host, Hop hop, boolean isOwnHop) {
    this.host = host;
    this.hop = hop;
    this.isOwnHop = isOwnHop;
  }

  /**
   * Applies rows 1 and 2.
   *
   * @param links the links that were queried; null if the answer has only this relay's clients
   */
  Choice confirm(String device, @Nullable NamedLinks links) {
    Optional<HostInterface> port = host.findByName(device);
    if (isOwnHop || hop.link().isUnspecified()) {
      Optional<HostInterface> other = port.flatMap(this::otherInterface);
      return other.isPresent()
          ? new None("the relay data shows interface " + other.get().name() + ", not " + device)
          : new Chosen(device);
    }
    boolean isServed =
        links == null
            || port.filter(it -> it.isOnLink(hop.link())).isPresent()
            || links.includes(hop.link(), host);
    return isServed ? new Chosen(device) : fromOtherRelay(device + " is not");
  }

  // A link-address alone may be borrowed, and an index alone may be from before a reboot.
  private Optional<HostInterface> otherInterface(HostInterface given) {
    Bytes id = hop.interfaceId();
    List<HostInterface> shown =
        host.findById(id)
            .filter(HostInterface::canRoute)
            .filter(
                it -> it.isOnLink(hop.link()) || (id != null && host.findByNameId(id).isPresent()))
            .map(List::of)
            .orElseGet(() -> host.onLink(hop.peer()));
    return shown.stream().map(host::portOf).anyMatch(host.portOf(given)::equals)
        ? Optional.empty()
        : shown.stream().findFirst();
  }

  private None fromOtherRelay(String interfaces) {
    return new None("another relay serves it, and " + interfaces + " on the link of " + hop.link());
  }

  /** Applies rows 3 to 10, given the second of the client's last exchange. */
  Choice choose(long lastExchange) {
    List<HostInterface> onLink = interfacesOnLink();
    if (!isOwnHop) {
      return onLink.size() == 1
          ? new Chosen(onLink.get(0).name())
          : fromOtherRelay(
              (onLink.isEmpty() ? "no interface" : "no single interface") + " of this host is");
    }
    Bytes id = hop.interfaceId();
    if (id == null) {
      return onLink.size() == 1
          ? new Chosen(onLink.get(0).name())
          : new None(linkAddress(onLink) + ", and the relay sent no Interface-ID");
    }
    Optional<HostInterface> named = host.findByNameId(id);
    HostInterface found = host.findById(id).filter(HostInterface::canRoute).orElse(null);
    if (found == null) {
      boolean isDown = named.filter(device -> !device.isUp()).isPresent();
      return !isDown && isCertain(onLink) ? new Chosen(onLink.get(0).name()) : noMatch(onLink, id);
    }
    // Checks the interface's own addresses: those on the link may be thousands.
    boolean agrees = onLink.isEmpty() || found.isOnLink(hop.link()) || found.isOnLink(hop.peer());
    if (named.isPresent() && (agrees || onLink.size() == 1 || found.addresses().isEmpty())) {
      return unlessEarlierSession(found, lastExchange);
    }
    if (agrees) {
      return new Chosen(found.name());
    }
    if (found.addresses().isEmpty()) {
      return new None(
          "link-address %s is on %s, but the Interface-ID is the index of %s"
              .formatted(hop.link(), onLink.get(0).name(), found.name()));
    }
    return isCertain(onLink) ? new Chosen(onLink.get(0).name()) : noMatch(onLink, id);
  }

  private List<HostInterface> interfacesOnLink() {
    List<HostInterface> found = hop.link().isUnspecified() ? List.of() : host.onLink(hop.link());
    return found.isEmpty() && isOwnHop && !RouteRules.isLinkLocal(hop.peer())
        ? host.onLink(hop.peer())
        : found;
  }

  // The only interface with an address may just be the last one of several that is still up.
  private boolean isCertain(List<HostInterface> onLink) {
    return onLink.size() == 1
        && onLink.get(0).kind() != HostInterface.Kind.PPP
        && !host.isShared(hop.link());
  }

  private Choice unlessEarlierSession(HostInterface named, long lastExchange) {
    return named.kind() == HostInterface.Kind.PPP
            && lastExchange + CLOCK_SLACK_SECONDS < host.createdAfter(named)
        ? new None("the lease is from an earlier PPP session on " + named.name())
        : new Chosen(named.name());
  }

  private String linkAddress(List<HostInterface> onLink) {
    return "link-address "
        + hop.link()
        + (onLink.isEmpty() ? " identifies no interface" : " is ambiguous");
  }

  private None noMatch(List<HostInterface> onLink, Bytes id) {
    return new None(
        "%s, and Interface-ID %s matches no interface that is up on that link"
            .formatted(linkAddress(onLink), id));
  }
}
