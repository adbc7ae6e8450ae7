package bindery.routes;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.routes.ClientLocation.Hop;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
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
 * 10 this    index of one without addresses    one certain on link           see below
 * 11 this    identifies one                    anything else                 none
 * </pre>
 *
 * <p>A name outranks the link-address, which a relay may borrow from another interface. An index
 * does not: it can change at a reboot, and dhcrelay sends its own counter in the same format. It is
 * wrong if its interface has other addresses, since the relay would have sent one of those. In row
 * 10, and in row 7 if the link-address does not single out the same port, the result is {@link
 * Unverified}. So it is in row 8 if the named port is on another network: the ports may have been
 * renamed since the exchange. That port keeps the route, and the probes can only cause a warning.
 *
 * <p>In row 3, a layer 2 access node (RFC 6221) may send no link-address. "On link" are then the
 * ports on the network of a leased address, or of the links whose answers contain the client.
 *
 * <p>A PPP session is not chosen for a lease that belongs to another session. A fixed session name
 * identifies its subscriber, whatever the peer-address is.
 */
final class InterfaceChooser {

  /** Explains how to make a numeric Interface-ID reliable. */
  static final String INDEX_REMEDY = "with dhcrelay, use -l port#INDEX";

  private static final Pattern REUSABLE_NAME = Pattern.compile("ppp\\d+");

  // Allows for a DHCPv6 server whose clock is behind that of the leasequery server.
  private static final long CLOCK_SLACK_SECONDS = 30;

  private final InterfaceSnapshot host;
  private final Hop hop;
  private final boolean isOwnHop;

  sealed interface Choice {}

  record Chosen(String name) implements Choice {}

  record None(SkipCause cause, String reason) implements Choice {}

  /**
   * An Interface-ID that may identify the wrong port. {@link PortCheck} decides by neighbor
   * discovery.
   *
   * @param identified the interface that the Interface-ID identifies
   * @param linkPort the other port that the link-address identifies; null if it identifies none
   * @param isName whether the Interface-ID is a name, and not an index
   */
  record Unverified(
      Ipv6Address link,
      Ipv6Address nextHop,
      HostInterface identified,
      @Nullable HostInterface linkPort,
      boolean isName)
      implements Choice {
    /** Returns whether the identified port gets the route without waiting for a probe. */
    boolean isRoutedAtOnce() {
      return linkPort == null || isName;
    }
  }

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
          ? new None(
              SkipCause.OTHER_INTERFACE,
              "the relay data shows interface " + other.get().name() + ", not " + device)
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
    return new None(
        SkipCause.OTHER_RELAY,
        "another relay serves it, and " + interfaces + " on the link of " + hop.link());
  }

  /** Applies row 3 to relay data without any link-address. */
  Choice chooseWithoutLinkAddress(List<Ipv6Address> leased, List<Ipv6Address> queriedLinks) {
    List<HostInterface> ports = portsOn(leased);
    ports = ports.size() == 1 ? ports : portsOn(queriedLinks);
    if (ports.size() != 1) {
      return new None(
          ports.isEmpty() ? SkipCause.NO_LINK_ADDRESS : SkipCause.SEVERAL_PORTS,
          "the relay data has no link-address, and "
              + (ports.isEmpty()
                  ? "no interface of this host is on the client's link"
                  : ports.size() + " ports are on the client's link"));
    }
    // A relay program on this host may omit the link-address too, and name an unnumbered port.
    String name = ports.get(0).name();
    return otherInterface(ports.get(0))
        .<Choice>map(
            other ->
                new None(
                    SkipCause.NO_LINK_ADDRESS,
                    "the relay data has no link-address, and shows interface %s, but the client's link is on %s"
                        .formatted(other.name(), name)))
        .orElse(new Chosen(name));
  }

  private List<HostInterface> portsOn(List<Ipv6Address> addresses) {
    return addresses.stream()
        .flatMap(address -> host.portsOnNetwork(address).stream())
        .filter(port -> port.kind() == HostInterface.Kind.PORT)
        .distinct()
        .toList();
  }

  /** Applies rows 3 to 11, given the second of the client's last exchange. */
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
          ? unlessOtherPeer(onLink.get(0))
          : new None(
              SkipCause.NO_INTERFACE_ID,
              linkAddress(onLink) + ", and the relay sent no Interface-ID");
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
      return !agrees && mayBeRenamed(found, onLink.get(0))
          ? new Unverified(hop.link(), hop.peer(), found, onLink.get(0), /* isName= */ true)
          : unlessEarlierSession(found, lastExchange);
    }
    if (agrees) {
      return byNumber(found, onLink);
    }
    if (found.addresses().isEmpty()) {
      HostInterface linkPort = onLink.get(0);
      if (isCertain(onLink) && linkPort.isOnLink(hop.peer())) {
        return new Chosen(linkPort.name());
      }
      return isCertain(onLink) && canProbe(linkPort) && !found.peer().equals(hop.peer())
          ? new Unverified(hop.link(), hop.peer(), found, linkPort, /* isName= */ false)
          : new None(
              SkipCause.DOUBTFUL_INDEX,
              conflict(hop.link(), linkPort, found) + "; " + INDEX_REMEDY);
    }
    return isCertain(onLink) ? new Chosen(onLink.get(0).name()) : noMatch(onLink, id);
  }

  // A port without addresses must borrow its link-address, so that is no contradiction.
  private boolean mayBeRenamed(HostInterface named, HostInterface linkPort) {
    return !named.addresses().isEmpty()
        && canProbe(named)
        && canProbe(linkPort)
        && !host.portOf(named).equals(host.portOf(linkPort));
  }

  private Choice byNumber(HostInterface identified, List<HostInterface> onLink) {
    HostInterface linkPort = onLink.size() == 1 ? onLink.get(0) : null;
    boolean isSamePort = linkPort != null && host.portOf(linkPort).equals(host.portOf(identified));
    return isSamePort || !canProbe(identified)
        ? unlessOtherPeer(identified)
        : new Unverified(
            hop.link(),
            hop.peer(),
            identified,
            isCertain(onLink) ? linkPort : null,
            /* isName= */ false);
  }

  private boolean canProbe(HostInterface port) {
    return port.kind() == HostInterface.Kind.PORT && hop.peer().isLinkLocal();
  }

  static String conflict(Ipv6Address link, HostInterface linkPort, HostInterface identified) {
    return "link-address %s is on %s, but the Interface-ID is the index of %s"
        .formatted(link, linkPort.name(), identified.name());
  }

  private List<HostInterface> interfacesOnLink() {
    List<HostInterface> found = hop.link().isUnspecified() ? List.of() : host.onLink(hop.link());
    return found.isEmpty() && isOwnHop && !hop.peer().isLinkLocal()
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
    if (named.kind() == HostInterface.Kind.PPP
        && lastExchange + CLOCK_SLACK_SECONDS < host.createdAfter(named)) {
      return new None(
          SkipCause.EARLIER_SESSION, "the lease is from an earlier PPP session on " + named.name());
    }
    return hasReusableName(named) ? unlessOtherPeer(named) : new Chosen(named.name());
  }

  private static boolean hasReusableName(HostInterface session) {
    return REUSABLE_NAME.matcher(session.name()).matches();
  }

  // Kea keeps the relay data of an earlier session until the client renews. A different peer alone
  // proves nothing under a fixed name, because a client may pick a new address for each session.
  private Choice unlessOtherPeer(HostInterface port) {
    if (port.kind() != HostInterface.Kind.PPP
        || !hop.peer().isLinkLocal()
        || port.peer().equals(hop.peer())) {
      return new Chosen(port.name());
    }
    Optional<HostInterface> other = host.findByPeer(hop.peer());
    if (other.isEmpty() && (port.peer().isUnspecified() || !hasReusableName(port))) {
      return new Chosen(port.name());
    }
    return new None(
        SkipCause.OUTDATED_RELAY_DATA,
        ("the relay data is outdated: it has peer %s on %s, but %s; add Kea's binding-variables"
                + " as in kea.md, or make the client renew")
            .formatted(
                hop.peer(),
                port.name(),
                other
                    .map(session -> "that peer is on " + session.name())
                    .orElse("that session's peer is " + port.peer())));
  }

  private String linkAddress(List<HostInterface> onLink) {
    return "link-address "
        + hop.link()
        + (onLink.isEmpty() ? " identifies no interface" : " is ambiguous");
  }

  private None noMatch(List<HostInterface> onLink, Bytes id) {
    boolean isNumber =
        id.size() == Integer.BYTES
            && (id.toArray()[0] == 0 || id.toArray()[Integer.BYTES - 1] == 0);
    return new None(
        SkipCause.UNKNOWN_INTERFACE_ID,
        "%s, and Interface-ID %s matches no interface that is up on that link%s"
            .formatted(linkAddress(onLink), id, isNumber ? "; " + INDEX_REMEDY : ""));
  }
}
