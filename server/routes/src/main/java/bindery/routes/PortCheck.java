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
import org.jspecify.annotations.Nullable;

/**
 * Decides the port of one prefix with a doubtful numeric Interface-ID, from the ports on which its
 * next hop answers neighbor discovery. Not thread-safe.
 *
 * <p>A client chooses its own link-local address, and can copy another's. So an answer can only
 * select the port of the link-address or of the number. An answer elsewhere withholds the route.
 */
final class PortCheck {
  /** The choice for a prefix that waits for its first probe, which is no reason for a warning. */
  static final None PENDING = new None("");

  private final Unverified evidence;
  private boolean isProbed;
  private boolean answersOnNumbered;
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
    answersOnOther = isRoutedToLinkPort ? evidence.linkPort() : null;
  }

  Unverified evidence() {
    return evidence;
  }

  /** Returns the current result, which is never {@link Unverified}. */
  Choice choice() {
    HostInterface numbered = evidence.numbered();
    HostInterface linkPort = evidence.linkPort();
    if (linkPort == null) {
      return answersOnNumbered || answersOnOther == null
          ? new Chosen(numbered.name())
          : new None(
              "the Interface-ID is the index of %s, but next hop %s answers only on %s; %s"
                  .formatted(
                      numbered.name(),
                      evidence.nextHop(),
                      answersOnOther.name(),
                      InterfaceChooser.INDEX_REMEDY));
    }
    if (answersOnOther != null && !answersOnNumbered) {
      return new Chosen(linkPort.name());
    }
    if (answersOnOther == null && numbered.isOnLink(evidence.link())) {
      return new Chosen(numbered.name());
    }
    return !isProbed
        ? PENDING
        : new None(
            "%s, and next hop %s %s; %s"
                .formatted(
                    InterfaceChooser.conflict(evidence.link(), linkPort, numbered),
                    evidence.nextHop(),
                    answersOnOther == null
                        ? "does not answer on " + linkPort.name()
                        : "answers on both",
                    InterfaceChooser.INDEX_REMEDY));
  }

  /** Returns whether the next hop has answered on the chosen port, which ends the check. */
  boolean isConfirmed() {
    return (answersOnNumbered || answersOnOther != null) && choice() instanceof Chosen;
  }

  /** Returns whether a probe can give the client a working route, and not only a warning. */
  boolean isUrgent() {
    return evidence.linkPort() != null || answersOnOther != null;
  }

  boolean isSearching() {
    return searched >= 0;
  }

  /** Returns the next probes: the numbered port, and at most {@code othersMax} other ports. */
  List<Neighbor> nextProbes(InterfaceSnapshot host, int othersMax) {
    List<HostInterface> ports = new ArrayList<>(List.of(evidence.numbered()));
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

  // If the link-address is on no port, the clients' ports are those that resemble the numbered one.
  private boolean mayHaveClient(HostInterface port, InterfaceSnapshot host) {
    HostInterface numbered = evidence.numbered();
    return port.canRoute()
        && port.kind() == HostInterface.Kind.PORT
        && host.portOf(port).index() != host.portOf(numbered).index()
        && (numbered.isOnLink(evidence.link())
            ? port.isOnLink(evidence.link())
            : port.addresses().isEmpty() || !numbered.addresses().isEmpty());
  }

  /** Records the ports that answered the last probes. */
  void record(List<HostInterface> answering) {
    isProbed = true;
    answersOnNumbered = answering.contains(evidence.numbered());
    answersOnOther =
        answering.stream()
            .filter(port -> !port.equals(evidence.numbered()))
            .findFirst()
            .orElse(null);
    if (!answering.isEmpty()) {
      searched = -1;
    }
  }
}
