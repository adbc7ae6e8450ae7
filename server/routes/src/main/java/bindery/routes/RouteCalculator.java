package bindery.routes;

import bindery.base.NextHopRule;
import bindery.base.NextHopRule.LeasedAddress;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.routes.ClientLocation.Hop;
import bindery.routes.kernel.Expiry;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.routes.kernel.IpCommand;
import bindery.routes.kernel.IpInterfaceReader;
import bindery.routes.kernel.Route;
import bindery.routes.kernel.RouteRules;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the route of a delegated prefix, or the reason why it has none. Thread-safe.
 *
 * <p>The next hop is the peer-address that this relay saw, or else a leased address; see {@link
 * NextHopRule}. {@link HopChooser} finds this relay in the path, and {@link InterfaceChooser}
 * chooses the interface.
 */
public final class RouteCalculator {
  private final RouteRules rules;
  private final Optional<String> device;
  private final OptionalLong table;
  private final Supplier<InterfaceSnapshot> interfaces;
  private final @Nullable NamedLinks queriedLinks;

  public interface Receiver {
    /**
     * Receives a route.
     *
     * @param validLifetime remaining seconds, 1..4294967295; the maximum means infinite
     */
    void route(Route route, long validLifetime);

    /** Follows {@link #route} if the client may have given up the address of the next hop. */
    void uncertain(Route route);

    void skipped(LeaseKey prefix, String reason);
  }

  sealed interface Result {}

  /** A route. It is uncertain if the client may have given up the address of the next hop. */
  record Routed(Route route, long expiry, boolean isUncertain) implements Result {}

  /** No route. */
  record Skipped(SkipCause cause, String reason) implements Result {}

  /** A route whose interface depends on probes; see {@link #decide}. */
  record Undecided(InterfaceChooser.Unverified evidence) implements Result {}

  /**
   * Creates a calculator.
   *
   * @param device the interface of all clients; empty to determine it for each client
   * @param table the table of all routes; empty to use the table of each interface's VRF
   */
  RouteCalculator(
      RouteRules rules,
      Optional<String> device,
      OptionalLong table,
      Supplier<InterfaceSnapshot> interfaces) {
    this(rules, device, table, interfaces, null);
  }

  private RouteCalculator(
      RouteRules rules,
      Optional<String> device,
      OptionalLong table,
      Supplier<InterfaceSnapshot> interfaces,
      @Nullable NamedLinks queriedLinks) {
    this.queriedLinks = queriedLinks;
    this.rules = rules;
    this.device = device;
    this.table = table;
    this.interfaces = interfaces;
  }

  /**
   * Returns a calculator for the answers to queries by link, which include other relays' clients.
   *
   * @param links the link-addresses that the operator gave; may be empty
   */
  RouteCalculator forLinks(List<Ipv6Address> links) {
    return new RouteCalculator(rules, device, table, interfaces, new NamedLinks(links));
  }

  /** Returns the calculator for a service's options. */
  static RouteCalculator of(RouteOptions options, Supplier<InterfaceSnapshot> interfaces) {
    RouteCalculator calculator =
        new RouteCalculator(options.rules(), options.device(), options.table(), interfaces);
    return options.scope().relays().isEmpty()
        ? calculator.forLinks(options.scope().links())
        : calculator;
  }

  /** Returns a calculator for clients behind this interface. Reads this host's interfaces once. */
  public static RouteCalculator forInterface(String device, RouteRules rules) {
    InterfaceSnapshot host = new InterfaceSnapshot(devicesIfAny());
    return new RouteCalculator(rules, Optional.of(device), OptionalLong.empty(), () -> host);
  }

  private static List<HostInterface> devicesIfAny() {
    try {
      return IpInterfaceReader.read(IpCommand.DEFAULT).devices();
    } catch (IOException e) {
      return List.of(); // A host without iproute2 can only be writing routes for another host.
    }
  }

  /** Computes the routes of all live prefixes of a binding that a query found. */
  public void compute(LeaseQuery query, ClientData data, Receiver receiver) {
    QueryKey queryKey = query.key();
    // The interfaces of this host say nothing about routes that are meant for another.
    boolean isOwnLink =
        queryKey instanceof QueryKey.ByLink
            && device.flatMap(interfaces.get()::findByName).isPresent();
    RouteCalculator calculator = isOwnLink ? forLinks(List.of(query.linkAddress())) : this;
    List<Duid> relayIds =
        queryKey instanceof QueryKey.ByRelayId by ? List.of(by.relay()) : List.of();
    ClientLocation location = ClientLocation.of(data, relayIds, 0);
    for (LeaseOption lease : data.leases()) {
      if (lease.key().kind() == LeaseKey.Kind.PREFIX && lease.validLifetime() > 0) {
        Result result =
            calculator.compute(
                lease.key().prefix(), Expiry.of(lease.validLifetime(), 0), location, List.of(), 0);
        if (result instanceof Routed routed) {
          receiver.route(routed.route(), Expiry.lifetime(routed.expiry(), 0));
          if (routed.isUncertain()) {
            receiver.uncertain(routed.route());
          }
        } else if (result instanceof Skipped skipped) {
          receiver.skipped(lease.key(), skipped.reason());
        }
      }
    }
  }

  /**
   * Computes the route of one prefix whose lease ends at {@code expiry}.
   *
   * @param links the links whose answers contain the lease; only used if the location {@link
   *     ClientLocation#lacksLinkAddress}
   */
  Result compute(
      Ipv6Prefix prefix, long expiry, ClientLocation location, List<Ipv6Address> links, long now) {
    Optional<String> rejection = rules.rejectionReason(prefix);
    if (rejection.isPresent()) {
      return new Skipped(SkipCause.UNROUTABLE_PREFIX, rejection.get());
    }
    Computation attempt = new Computation(interfaces.get(), prefix, expiry, location);
    return location.hops().isEmpty() ? attempt.byAddress(now) : attempt.byRelay(links, now);
  }

  /** Returns the current snapshot of this host's interfaces. */
  InterfaceSnapshot host() {
    return interfaces.get();
  }

  /** Turns the choice of an interface into a route, or into the reason why there is none. */
  Result decide(
      Ipv6Prefix prefix, long expiry, Ipv6Address nextHop, InterfaceChooser.Choice choice) {
    if (choice instanceof InterfaceChooser.Chosen chosen) {
      return new Routed(route(prefix, nextHop, chosen.name()), expiry, false);
    }
    return choice instanceof InterfaceChooser.None none
        ? new Skipped(none.cause(), none.reason())
        : new Undecided((InterfaceChooser.Unverified) choice);
  }

  private Route route(Ipv6Prefix prefix, Ipv6Address nextHop, String name) {
    return new Route(prefix, nextHop, name, table.orElse(interfaces.get().table(name)));
  }

  /**
   * Returns whether a leased address needs a host route, given the result for its /128. It needs
   * none if a connected route leads to the only port on which its holder is known or likely to be.
   */
  boolean needsHostRoute(Ipv6Address address, Result result) {
    InterfaceSnapshot host = interfaces.get();
    if (host.hasAddress(address)) {
      return false;
    }
    Optional<HostInterface> connected = host.connectedPort(address);
    Optional<HostInterface> holder = connected;
    if (result instanceof Routed routed) {
      holder = host.findByName(routed.route().device());
    } else if (result instanceof Undecided undecided) {
      InterfaceChooser.Unverified evidence = undecided.evidence();
      HostInterface linkPort = evidence.linkPort();
      holder =
          Optional.of(linkPort == null || evidence.isName() ? evidence.identified() : linkPort);
    }
    return connected.isEmpty() || !holder.map(host::portOf).equals(connected);
  }

  /**
   * Returns whether a host route is safe to install although the operator has not asked for it. The
   * address may be reachable without it, so these routes are not:
   *
   * <ul>
   *   <li>A route to a global next hop. That is either the address itself, or another router, whose
   *       link a routing protocol may reach on several paths.
   *   <li>A route to a port that is down, and so may have lost its network only for a moment. A
   *       partner router may deliver the traffic meanwhile.
   *   <li>A route that overrides a connected route because of a port name that is in doubt.
   * </ul>
   */
  boolean isHarmless(Ipv6Address address, Result result) {
    InterfaceSnapshot host = interfaces.get();
    if (result instanceof Undecided undecided) {
      InterfaceChooser.Unverified evidence = undecided.evidence();
      return !host.isDown(evidence.identified())
          && !(evidence.isName() && host.connectedPort(address).isPresent());
    }
    return !(result instanceof Routed routed)
        || (routed.route().nextHop().isLinkLocal()
            && host.findByName(routed.route().device())
                .filter(port -> !host.isDown(port))
                .isPresent());
  }

  /** Returns whether this service is responsible for the table that a kernel route is in. */
  boolean isInManagedTable(Route route) {
    return table.isPresent()
        ? route.table() == table.getAsLong()
        : route.table() == Route.MAIN_TABLE
            || route.table() == interfaces.get().table(route.device());
  }

  /** Computes one route against one snapshot of the interfaces. */
  private final class Computation {
    private final InterfaceSnapshot host;
    private final Ipv6Prefix prefix;
    private final long expiry;
    private final ClientLocation location;

    Computation(InterfaceSnapshot host, Ipv6Prefix prefix, long expiry, ClientLocation location) {
      this.host = host;
      this.prefix = prefix;
      this.expiry = expiry;
      this.location = location;
    }

    // The route ends with the address: the server may then give that address to another client.
    Result byAddress(long now) {
      List<LeasedAddress> usable = NextHopRule.usable(location.addresses(), now);
      if (usable.isEmpty()) {
        return new Skipped(SkipCause.NO_NEXT_HOP, "no next hop: " + NextHopRule.NO_ADDRESS);
      }
      List<LeasedAddress> onLink =
          usable.stream().filter(leased -> interfaceOf(leased).isPresent()).toList();
      if (onLink.isEmpty() && device.isEmpty()) {
        return new Skipped(
            SkipCause.NO_NEXT_HOP,
            "the server has no relay data for the client, and the client's address "
                + usable.get(0).address()
                + " does not match the network of exactly one interface");
      }
      NextHopRule.Choice choice = NextHopRule.choose(onLink.isEmpty() ? usable : onLink, expiry);
      LeasedAddress chosen = choice.leased();
      return new Routed(
          route(prefix, chosen.address(), device.or(() -> interfaceOf(chosen)).orElseThrow()),
          Math.min(expiry, chosen.expiry()),
          choice.isUncertain());
    }

    private Optional<String> interfaceOf(LeasedAddress leased) {
      List<String> names = host.onLink(leased.address()).stream().map(HostInterface::name).toList();
      return device.isPresent()
          ? device.filter(names::contains)
          : names.stream().findFirst().filter(name -> names.size() == 1);
    }

    Result byRelay(List<Ipv6Address> links, long now) {
      NamedLinks named = queriedLinks == null ? new NamedLinks(List.of()) : queriedLinks;
      Optional<Hop> own = new HopChooser(host, device, named).findOwn(location);
      // Otherwise another relay on the same link forwarded the message.
      Hop hop = own.orElseGet(location::nearest);
      if (!NextHopRule.isValid(hop.peer())) {
        return new Skipped(SkipCause.INVALID_PEER, NextHopRule.describeInvalidPeer(hop.peer()));
      }

      InterfaceChooser chooser = new InterfaceChooser(host, hop, own.isPresent());
      InterfaceChooser.Choice choice;
      if (device.isPresent()) {
        choice = chooser.confirm(device.get(), queriedLinks);
      } else if (own.isEmpty() && location.lacksLinkAddress()) {
        List<LeasedAddress> leased = NextHopRule.usable(location.addresses(), now);
        choice =
            chooser.chooseWithoutLinkAddress(
                leased.stream().map(LeasedAddress::address).toList(), links);
      } else {
        choice = chooser.choose(location.lastExchange());
      }
      return decide(prefix, expiry, hop.peer(), choice);
    }
  }
}
