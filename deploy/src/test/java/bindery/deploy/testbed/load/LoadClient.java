package bindery.deploy.testbed.load;

import bindery.deploy.testbed.client.DhcpClient;
import bindery.deploy.testbed.client.DhcpLease;
import bindery.deploy.testbed.client.DhcpLease.Ia;
import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Places one numbered {@link DhcpClient} in the {@link LoadNetwork}, and moves it between the ports
 * of its relay.
 */
public final class LoadClient {
  private static final byte[] EAST = HexFormat.of().parseHex("0003000102005e100001");
  private static final byte[] WEST = HexFormat.of().parseHex("000200007ed977657374");
  private static final byte[] CAMPUS = HexFormat.of().parseHex("000100012c00000002005e100003");

  private final int number;
  private final DhcpClient dhcp;
  private List<SimulatedRelayHop> hops;
  private boolean hasUnconfirmedMove;
  private boolean hasReleased;

  /**
   * Creates the client with this number. Half of the clients are behind the east relay, and the
   * others behind the west and campus relays.
   */
  public LoadClient(int number) {
    this(number, DhcpClient.numberedDuid(number), number + 1);
  }

  /** Creates the client with this number, but with another hexadecimal DUID and another IAID. */
  public LoadClient(int number, String duid, int iaid) {
    this.number = number;
    Ia address = Ia.address(iaid);
    Ia prefix = Ia.prefix(iaid);
    List<Ia> ias =
        switch (number % 10) {
          case 3 -> List.of(address);
          case 6 -> List.of(prefix);
          default -> List.of(address, prefix);
        };
    dhcp = new DhcpClient(duid, ias);
    hops = relayPath(number, 0);
  }

  public DhcpClient dhcp() {
    return dhcp;
  }

  private static List<SimulatedRelayHop> relayPath(int number, int port) {
    return switch (number % 4) {
      case 1 -> west(number, port);
      case 2 -> campus(number, port);
      default -> east(number, port);
    };
  }

  /** Returns the number of the client with this hexadecimal DUID. */
  public static int numberOf(String duid) {
    return HexFormat.fromHexDigits(duid, duid.length() - 8, duid.length());
  }

  /** Moves the client to another port of its relay. */
  public void move(Random random) {
    hops = relayPath(number, 1 + random.nextInt(9));
    hasUnconfirmedMove = true;
  }

  /**
   * Returns true if the client has moved and has had no reply since. A message about only one of
   * its leases would then leave the server with two locations for it.
   */
  public boolean hasUnconfirmedMove() {
    return hasUnconfirmedMove;
  }

  /**
   * Returns the remote-IDs of the client's current location, in the format of {@code
   * KeaLeaseSnapshot.Lease#remoteIds}.
   */
  public Set<String> remoteIds() {
    return hops.stream()
        .flatMap(hop -> RawDhcpOption.parse(hop.options(), 0, hop.options().length).stream())
        .filter(option -> option.code() == RawDhcpMessage.REMOTE_ID)
        .map(option -> HexFormat.of().formatHex(option.data()))
        .collect(Collectors.toSet());
  }

  /** Records that the server has replied since the last move. */
  public void confirmMove() {
    hasUnconfirmedMove = false;
  }

  /**
   * Builds a relayed Solicit for all of the client's IAs. The server grants existing leases again.
   */
  public RawDhcpMessage buildSolicit() {
    return dhcp.message(RawDhcpMessage.SOLICIT).via(hops);
  }

  /** Builds a relayed Renew, Rebind, Release or Decline for some of the client's leases. */
  public RawDhcpMessage buildMessage(int type, List<DhcpLease> leases) {
    return dhcp.message(type, leases).via(hops);
  }

  /** Accepts a reply, and returns the leases that it grants or renews. */
  public List<DhcpLease> applyReply(List<RawDhcpOption> reply) {
    return dhcp.accept(reply).stream().filter(lease -> lease.validSeconds() > 0).toList();
  }

  /** Returns true if the client has ever released or declined a lease. */
  public boolean hasReleased() {
    return hasReleased;
  }

  /** Forgets leases that the client has released or declined. */
  public void drop(List<DhcpLease> leases) {
    hasReleased = true;
    dhcp.forget(leases);
  }

  /** Returns the path through a relay that has one link. */
  private static List<SimulatedRelayHop> east(int client, int port) {
    return List.of(
        new SimulatedRelayHop(
            SimulatedRelayHop.parseAddress("2001:db8:a::1"),
            SimulatedRelayHop.linkLocal(client),
            SimulatedRelayHop.options(
                "ge-" + port % 8 + "/" + client % 20, "east-" + port + "-" + client, EAST)));
  }

  /** Returns the path through a relaying access node and an upstream relay. */
  private static List<SimulatedRelayHop> west(int client, int port) {
    int node = client % 3 + 1;
    byte[] inner = SimulatedRelayHop.parseAddress("2001:db8:b::" + node);
    byte[] accessRelayId = HexFormat.of().parseHex("0003000102005e1000b" + node);
    return List.of(
        new SimulatedRelayHop(
            inner,
            SimulatedRelayHop.linkLocal(client),
            SimulatedRelayHop.options(
                "xdsl-" + client, "line-" + port + "-" + client, accessRelayId)),
        new SimulatedRelayHop(
            SimulatedRelayHop.parseAddress("2001:db8:bb::1"),
            inner,
            SimulatedRelayHop.options("ae" + node, "west-node-" + node, WEST)));
  }

  /** Returns the path through the relay of a shared network. */
  private static List<SimulatedRelayHop> campus(int client, int port) {
    return List.of(
        new SimulatedRelayHop(
            SimulatedRelayHop.parseAddress("2001:db8:cc::1"),
            SimulatedRelayHop.linkLocal(client),
            SimulatedRelayHop.options(
                "vlan" + client % 40, "room-" + port + "-" + client, CAMPUS)));
  }
}
