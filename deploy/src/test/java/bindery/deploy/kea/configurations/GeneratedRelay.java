package bindery.deploy.kea.configurations;

import bindery.deploy.testbed.client.SimulatedRelayHop;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Describes a generated relay next to the clients, and the path from there to Kea.
 *
 * @param port the number of this host's port to the clients, or of the corresponding port at
 *     another site
 */
record GeneratedRelay(int port, String linkAddress, Role role, Chain chain) {
  enum Role {
    /** This host. */
    OWN(0),
    /** This host, with a borrowed link-address. Kea identifies the port by its interface-id. */
    BORROWING(1),
    /** Another relay on the same link. */
    PARTNER(2),
    /** A router behind this host, which relays its messages again. */
    DOWNSTREAM(3),
    /** A relay whose clients this host cannot reach. */
    OTHER_SITE(4);

    /** Distinguishes the addresses and DUIDs on one port. */
    final int digit;

    Role(int digit) {
      this.digit = digit;
    }
  }

  enum Chain {
    NONE,
    /** A layer 2 relay (RFC 6221) is between the client and this relay. */
    ACCESS_NODE,
    /** A central relay is the last before Kea. */
    CENTRAL
  }

  String device() {
    return "port" + port;
  }

  /** Returns an address of the network between this host and a downstream relay. */
  String transitAddress(int host) {
    return "2001:db8:2%03x::%x".formatted(port, host);
  }

  /** Returns the next hop and interface of a client's prefixes; empty if they need no route. */
  Optional<String> route(String peer) {
    return role == Role.OTHER_SITE
        ? Optional.empty()
        : Optional.of((role == Role.DOWNSTREAM ? transitAddress(2) : peer) + " " + device());
  }

  /** Returns the hops, the one nearest to the client first. */
  List<SimulatedRelayHop> hops(String peer) {
    List<SimulatedRelayHop> hops = new ArrayList<>();
    if (chain == Chain.ACCESS_NODE) {
      hops.add(hop("::", peer, "dsl-" + peer));
    }
    hops.add(hop(linkAddress, peer, role == Role.DOWNSTREAM ? "lan" : device()));
    if (role == Role.DOWNSTREAM) {
      hops.add(hop("::", transitAddress(2), device()));
    }
    if (chain == Chain.CENTRAL) {
      hops.add(hop("::", "2001:db8:fe::" + (role.digit + 1), "core"));
    }
    return hops;
  }

  private SimulatedRelayHop hop(String link, String peer, String interfaceId) {
    byte[] relayId = HexFormat.of().parseHex("0003000102005e10000" + role.digit);
    return new SimulatedRelayHop(
        SimulatedRelayHop.parseAddress(link),
        SimulatedRelayHop.parseAddress(peer),
        SimulatedRelayHop.options(interfaceId, peer, relayId));
  }
}
