package bindery.routes;

import bindery.routes.InterfaceChooser.Choice;
import bindery.routes.InterfaceChooser.Chosen;
import bindery.routes.InterfaceChooser.None;
import bindery.routes.InterfaceChooser.Unverified;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Neighbor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides the port of one prefix with a doubtful Interface-ID, from the ports on which its next hop
 * answers neighbor discovery. Not thread-safe.
 *
 * <p>A client chooses its own link-local address, and can copy another's. So an answer can only
 * select the port of the link-address or of the number. An answer on another port of the link
 * withholds the route. If the answers prove nothing, the identified port keeps the route, unless
 * the link-address contradicts it.
 *
 * <p>If one port is on the link-address, it gets the route if the next hop answers only there.
 * Otherwise the identified port gets it, but only if it is on the same network. If several ports or
 * none are on the link-address, the identified port gets the route at once. It loses the route
 * while the next hop answers only on another port that is on the link-address.
 *
 * <p>A port that the Interface-ID names always keeps the route, because a relay may borrow its
 * link-address. An answer on the port of the link-address then only raises a {@link #doubt}, and
 * none if the next hop also answers on the named port.
 */
final class PortCheck {
  /** The choice for a prefix that waits for its first probe, which is no reason for a warning. */
  static final None PENDING = new None(SkipCause.DOUBTFUL_INDEX, "");

  private final Unverified evidence;
  private boolean isProbed;
  private boolean answersOnIdentified;
  private @Nullable HostInterface answersOnOther;

  // How many of the other ports the current search has probed; -1 if no search is running.
  private int searched = -1;

  /**
   * Creates a check.
   *
   * @param isRoutedToLinkPort whether the route to the link-address's port already exists. It then
   *     stays, so that a restart of the service interrupts no traffic.
   */
  PortCheck(Unverified evidence, boolean isRoutedToLinkPort) {
    this.evidence = evidence;
    answersOnOther = isRoutedToLinkPort && !evidence.isName() ? evidence.linkPort() : null;
  }

  Unverified evidence() {
    return evidence;
  }

  /** Returns the current result, which is never {@link Unverified}. */
  Choice choice() {
    HostInterface identified = evidence.identified();
    HostInterface linkPort = evidence.linkPort();
    if (evidence.isName()) {
      return new Chosen(identified.name());
    }
    if (linkPort == null) {
      // A port that is not on the link may have no clients at all, as an uplink whose gateway uses
      // the same link-local address.
      return answersOnIdentified || answersOnOther == null || !isIdentifiedOnLink()
          ? new Chosen(identified.name())
          : new None(SkipCause.DOUBTFUL_INDEX, describeAnswer(answersOnOther));
    }
    if (answersOnOther != null && !answersOnIdentified) {
      return new Chosen(linkPort.name());
    }
    if (isIdentifiedOnLink()) {
      return new Chosen(identified.name());
    }
    return !isProbed
        ? PENDING
        : new None(
            SkipCause.DOUBTFUL_INDEX,
            "%s, and next hop %s %s; %s"
                .formatted(
                    InterfaceChooser.conflict(evidence.link(), linkPort, identified),
                    evidence.nextHop(),
                    answersOnOther == null
                        ? "does not answer on " + linkPort.name()
                        : "answers on both",
                    InterfaceChooser.INDEX_REMEDY));
  }

  private boolean isIdentifiedOnLink() {
    return evidence.identified().isOnLink(evidence.link());
  }

  private String describeAnswer(HostInterface other) {
    if (evidence.isName()) {
      return ("the Interface-ID is the name of %s, but link-address %s is on %s, where next hop %s"
              + " answers; if the ports were renamed, restore their names or make the client renew")
          .formatted(
              evidence.identified().name(), evidence.link(), other.name(), evidence.nextHop());
    }
    return "the Interface-ID is the index of %s, but next hop %s answers %s on %s; %s"
        .formatted(
            evidence.identified().name(),
            evidence.nextHop(),
            answersOnIdentified ? "also" : "only",
            other.name(),
            InterfaceChooser.INDEX_REMEDY);
  }

  private boolean choosesIdentified() {
    return choice().equals(new Chosen(evidence.identified().name()));
  }

  /** Returns why the identified port may be wrong although it has the route; usually empty. */
  Optional<String> doubt() {
    return answersOnOther != null
            && choosesIdentified()
            && !(evidence.isName() && answersOnIdentified)
        ? Optional.of(describeAnswer(answersOnOther))
        : Optional.empty();
  }

  /** Returns whether the next hop has answered on the chosen port, which ends the check. */
  boolean isConfirmed() {
    return choosesIdentified() ? answersOnIdentified : choice() instanceof Chosen;
  }

  /** Returns whether an answer has moved the route away from a identified port on the link. */
  boolean overrulesInterfaceId() {
    return isIdentifiedOnLink() && !choosesIdentified() && isConfirmed();
  }

  /** Returns whether a probe can give the client a working route, and not only a warning. */
  boolean isUrgent() {
    return !evidence.isRoutedAtOnce() || !choosesIdentified();
  }

  boolean isSearching() {
    return searched >= 0;
  }

  /** Returns the next probes: the identified port, and at most {@code othersMax} other ports. */
  List<Neighbor> nextProbes(InterfaceSnapshot host, int othersMax) {
    List<HostInterface> ports = new ArrayList<>(List.of(evidence.identified()));
    HostInterface other = evidence.linkPort() != null ? evidence.linkPort() : answersOnOther;
    if (other != null) {
      ports.add(other);
    } else if (isSearching()) {
      host.devices().stream()
          .filter(port -> mayHaveClient(port, host))
          .skip(searched)
          .limit(othersMax)
          .forEach(ports::add);
      searched = ports.size() > othersMax ? searched + othersMax : -1;
    } else {
      searched = 0;
    }
    return ports.stream()
        .filter(port -> port.kind() == HostInterface.Kind.PORT)
        .map(port -> new Neighbor(evidence.nextHop(), port))
        .toList();
  }

  // If the link-address is on no port, the clients' ports are those that resemble the identified
  // one.
  private boolean mayHaveClient(HostInterface port, InterfaceSnapshot host) {
    HostInterface identified = evidence.identified();
    return port.canRoute()
        && port.kind() == HostInterface.Kind.PORT
        && host.portOf(port).index() != host.portOf(identified).index()
        && (isIdentifiedOnLink()
            ? port.isOnLink(evidence.link())
            : port.addresses().isEmpty() || !identified.addresses().isEmpty());
  }

  /** Records the ports that answered the last probes. */
  void record(List<HostInterface> answering) {
    isProbed = true;
    answersOnIdentified = answering.contains(evidence.identified());
    answersOnOther =
        answering.stream()
            .filter(port -> !port.equals(evidence.identified()))
            .findFirst()
            .orElse(null);
    if (!answering.isEmpty()) {
      searched = -1;
    }
  }
}
