package bindery.routes;

import bindery.base.ShellWord;
import bindery.model.Ipv6Address;
import bindery.routes.kernel.Forwarding;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.Neighbor;
import bindery.routes.kernel.Route;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Prints what the kernel knows about the way from the uplink to a customer whose route is
 * installed, and the commands that show the rest. This is the end of a {@link RouteExplainer}.
 *
 * <p>Its findings are warnings, and never change the exit code: a customer may be switched off, and
 * a rule or a longer route may be intended. A check that cannot run does not stop the others.
 */
final class LastHopReport {
  private static final int LONGER_ROUTES_SHOWN = 3;
  private static final int PING_HEADER_BYTES = 48; // IPv6 and ICMPv6

  private final Forwarding kernel;
  private final KernelRouteCheck routes;
  private final InterfaceSnapshot host;
  private final PrintWriter out;

  private interface Check {
    Finding run() throws IOException, InterruptedException;
  }

  LastHopReport(
      Forwarding kernel, KernelRouteCheck routes, InterfaceSnapshot host, PrintWriter out) {
    this.kernel = kernel;
    this.routes = routes;
    this.host = host;
    this.out = out;
  }

  /**
   * Prints the report for one route.
   *
   * @param doubt why the route's port may be wrong; usually empty
   */
  void print(Route route, HostInterface port, Optional<String> doubt) throws InterruptedException {
    Optional<String> uplink = routes.uplink(port, host);
    out.println("The route is installed. From this router to the customer:");
    print("forwarding", () -> judgeForwarding(uplink));
    if (uplink.isPresent() || port.table() == Route.MAIN_TABLE) {
      print("the route of a packet", () -> judgeLookup(route, uplink));
      print("the route of a reply", () -> judgeReply(route, port, uplink));
    } else {
      out.println("   not checked: the route of a packet, because the port's VRF has no uplink");
    }
    print(judgeLongerRoutes(route));
    print("the carrier", () -> judgeCarrier(port));
    if (canProbe(route.nextHop(), port)) {
      print("the next hop", () -> judgeNextHop(route.nextHop(), port, uplink));
    } else {
      out.println("   not checked: the next hop, which cannot be probed on " + port.name());
    }
    doubt.ifPresent(text -> out.println("   WARNING: " + text));
    printCommands(route, port);
  }

  private Finding judgeForwarding(Optional<String> uplink) throws IOException {
    return kernel.isEnabled(uplink)
        ? Finding.passed("IPv6 forwarding is on")
        : new Finding(
            "IPv6 forwarding is off",
            "Run sysctl -w net.ipv6.conf.all.forwarding=1, and set it in /etc/sysctl.d too.");
  }

  private Finding judgeLookup(Route route, Optional<String> uplink) throws IOException {
    Ipv6Address address = routes.sampleAddress(route);
    String packet = "a packet from " + uplink.orElse("this host") + " to " + address;
    Forwarding.Lookup lookup = kernel.lookUp(address, Forwarding.REMOTE_ADDRESS, uplink);
    String text;
    if (lookup instanceof Forwarding.Match match) {
      if (match.route().hasSameTarget(route)) {
        return Finding.passed(packet + " takes this route");
      }
      text = packet + " takes another route: " + describe(match.route());
    } else {
      text = "the kernel drops " + packet + " (" + ((Forwarding.Dropped) lookup).reason() + ")";
    }
    return new Finding(
        text,
        uplink
                .map(name -> name + " is only a guess for the uplink. ")
                .orElse("The uplink is unknown. ")
            + "Check the real one with: ip -6 route get "
            + address
            + " from REMOTE_ADDRESS iif UPLINK\n      "
            + "Unless another warning gives the cause, run ip -6 rule. The rules must lead to "
            + (route.table() == Route.MAIN_TABLE ? "the main table" : "table " + route.table())
            + " first.");
  }

  // A destination that no other packet can reach either says nothing about this customer.
  private Finding judgeReply(Route route, HostInterface port, Optional<String> uplink)
      throws IOException {
    Ipv6Address source = routes.sampleAddress(route);
    for (Ipv6Address remote : routes.remoteAddresses(port.table())) {
      String reply = "a reply from " + source + " on " + port.name() + " to " + remote;
      if (!(kernel.lookUp(remote, source, Optional.of(port.name()))
          instanceof Forwarding.Dropped dropped)) {
        return Finding.passed(reply + " has a route");
      }
      if (kernel.lookUp(remote, Forwarding.REMOTE_ADDRESS, uplink) instanceof Forwarding.Match) {
        return new Finding(
            "the kernel drops " + reply + " (" + dropped.reason() + ")",
            "Run ip -6 rule, and look for a rule that matches this prefix or port, as for a"
                + " suspended account. Remove it, unless it is intended.");
      }
    }
    throw new IOException("found no route to a remote network");
  }

  private Finding judgeLongerRoutes(Route route) {
    List<Route> longer = routes.longerRoutes(route);
    if (longer.isEmpty()) {
      return Finding.passed("no longer route inside the prefix leads elsewhere");
    }
    return new Finding(
        "longer routes take a part of the prefix: "
            + longer.stream()
                .limit(LONGER_ROUTES_SHOWN)
                .map(LastHopReport::describe)
                .collect(Collectors.joining(", "))
            + (longer.size() > LONGER_ROUTES_SHOWN ? ", and more" : ""),
        "Remove them, unless they are intended. To list them: ip -6 route show table all root "
            + route.prefix());
  }

  // A connected, discarding or multipath route has no single next hop.
  private static String describe(Route route) {
    return route.nextHop().isUnspecified()
        ? route.prefix()
            + (route.device().isEmpty() ? "" : " dev " + route.device())
            + route.tableArgument()
        : route.toString();
  }

  private Finding judgeCarrier(HostInterface port) throws IOException {
    return kernel.hasCarrier(port.name())
        ? Finding.passed(port.name() + " has a carrier")
        : new Finding(
            port.name() + " has no carrier", "Check the cable, and the device at its other end.");
  }

  // The probe of a global address follows the main table, whatever its interface is.
  private boolean canProbe(Ipv6Address nextHop, HostInterface port) {
    return port.kind() == HostInterface.Kind.PORT
        && (nextHop.isLinkLocal()
            || (port.table() == Route.MAIN_TABLE
                && host.portsOnNetwork(nextHop).equals(List.of(port))
                && host.devices().stream().noneMatch(other -> other.parent().equals(port.name()))));
  }

  private Finding judgeNextHop(Ipv6Address nextHop, HostInterface port, Optional<String> uplink)
      throws IOException, InterruptedException {
    String subject = "the next hop " + nextHop;
    Neighbor neighbor = new Neighbor(nextHop, port);
    if (kernel.isStatic(neighbor)) {
      return new Finding(
          subject + " has a static neighbor entry, so the kernel does not ask it",
          "Compare the customer's MAC address with: ip -6 neighbor show " + nextHop);
    }
    if (kernel.answers(neighbor)) {
      return Finding.passed(subject + " answers on " + port.name());
    }
    String silence = subject + " does not answer on " + port.name();
    Optional<HostInterface> other = findOtherPort(nextHop, port, uplink);
    if (other.isPresent()) {
      return new Finding(
          silence + ", but on " + other.get().name(),
          "Check whether the cables of these ports are swapped. If the customer has moved, make it"
              + " renew. Another device may also have the same address.");
    }
    return new Finding(
        silence,
        "The customer is offline, or now has another "
            + (nextHop.isLinkLocal() ? "link-local " : "")
            + "address or port. If it is online, make it renew, and see"
            + " kea.md#keep-the-relay-data-current. A firewall can also block neighbor discovery.");
  }

  /**
   * Returns the only other port on which a link-local next hop answers. Many routers use fe80::1,
   * so an address that another route has, or that answers on several ports, identifies nobody.
   */
  private Optional<HostInterface> findOtherPort(
      Ipv6Address nextHop, HostInterface port, Optional<String> uplink)
      throws InterruptedException {
    // Only the first ones are probed, and a wrong cable is most likely in a nearby port.
    List<Neighbor> candidates =
        host.devices().stream()
            .filter(other -> other.kind() == HostInterface.Kind.PORT && other.isUp())
            .filter(other -> other.table() == port.table() && host.portOf(other).equals(other))
            .filter(other -> !other.equals(host.portOf(port)))
            .filter(other -> !uplink.equals(Optional.of(other.name())))
            .sorted(Comparator.comparingInt(other -> Math.abs(other.index() - port.index())))
            .map(other -> new Neighbor(nextHop, other))
            .toList();
    try {
      if (!nextHop.isLinkLocal()
          || candidates.isEmpty()
          || !kernel.devicesVia(nextHop).stream().allMatch(port.name()::equals)) {
        return Optional.empty();
      }
      List<Neighbor> answering = kernel.findAnswering(candidates);
      return answering.size() == 1 ? Optional.of(answering.get(0).port()) : Optional.empty();
    } catch (IOException e) {
      out.println("   not checked: the next hop on other ports: " + e.getMessage());
      return Optional.empty();
    }
  }

  private void printCommands(Route route, HostInterface port) {
    String nextHop = route.nextHop() + (route.nextHop().isLinkLocal() ? "%" + port.name() : "");
    out.println("If the customer is still offline, check what this command cannot judge:");
    out.println("   the firewall:              nft list ruleset; ip6tables-save");
    out.println("   the line:                  ping -c 3 " + ShellWord.quote(nextHop));
    out.println(
        "   the MTU:                   ping -c 3 -M do -s "
            + fullPingSize(port)
            + " "
            + ShellWord.quote(nextHop));
    out.println("   whether packets arrive:    tcpdump -n -i any net " + route.prefix());
    out.println(
        "   the route for its replies: ip -6 route get REMOTE_ADDRESS from "
            + routes.sampleAddress(route)
            + " iif "
            + ShellWord.quote(port.name()));
    out.println("If no packet arrives, check that this router announces the prefix.");
    out.println(
        "If packets leave and no reply returns, check the default route and the firewall of the customer's router.");
    out.flush();
  }

  private String fullPingSize(HostInterface port) {
    try {
      return String.valueOf(kernel.mtu(port.name()) - PING_HEADER_BYTES);
    } catch (IOException e) {
      return "MTU_MINUS_" + PING_HEADER_BYTES;
    }
  }

  private void print(String subject, Check check) throws InterruptedException {
    try {
      print(check.run());
    } catch (IOException e) {
      out.println("   not checked: " + subject + ": " + e.getMessage());
    }
  }

  private void print(Finding finding) {
    out.println((finding.hasPassed() ? "   ok: " : "   WARNING: ") + finding.text());
    if (!finding.hasPassed()) {
      out.println("      " + finding.remedy());
    }
    out.flush();
  }
}
