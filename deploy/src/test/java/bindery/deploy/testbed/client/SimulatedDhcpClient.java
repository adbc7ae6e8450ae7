package bindery.deploy.testbed.client;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** Simulates one DHCPv6 client: builds its relayed messages and tracks the leases that it holds. */
public final class SimulatedDhcpClient {
  private static final byte[] SERVER_DUID = HexFormat.of().parseHex("000200007ed90a0b0c");
  private static final int IA_HEADER_OCTETS = 12;

  private final int number;
  private final byte[] duid;
  private final List<Integer> iaTypes;
  private List<SimulatedRelayHop> hops;
  private List<Lease> heldLeases = List.of();
  private boolean hasUnconfirmedMove;
  private boolean hasReleased;
  private byte[] serverDuid = SERVER_DUID;

  /**
   * A lease as the server granted it.
   *
   * @param ia {@link RawDhcpMessage#IA_NA} or {@link RawDhcpMessage#IA_PD}
   * @param body the data of its IAADDR or IAPREFIX
   */
  public record Lease(int ia, HexBytes body) {
    /** Returns the lease's key in the format of {@code ParsedClientData}. */
    public String key() {
      HexFormat hex = HexFormat.of();
      byte[] octets = body.octets();
      return ia == RawDhcpMessage.IA_NA
          ? "address/" + hex.formatHex(octets, 0, 16) + "/128"
          : "prefix/" + hex.formatHex(octets, 9, 25) + "/" + (octets[8] & 0xff);
    }

    public long validSeconds() {
      return Integer.toUnsignedLong(
          ByteBuffer.wrap(body.octets()).getInt(ia == RawDhcpMessage.IA_NA ? 20 : 4));
    }
  }

  /** A byte string that is compared by content. */
  public record HexBytes(String hex) {
    public byte[] octets() {
      return HexFormat.of().parseHex(hex);
    }
  }

  private SimulatedDhcpClient(
      int number, byte[] duid, List<Integer> iaTypes, List<SimulatedRelayHop> hops) {
    this.number = number;
    this.duid = duid;
    this.iaTypes = iaTypes;
    this.hops = hops;
  }

  /**
   * Creates the client with this number. Half of the clients are behind the east relay, and the
   * others behind the west and campus relays.
   */
  public static SimulatedDhcpClient of(int number) {
    List<Integer> iaTypes =
        switch (number % 10) {
          case 3 -> List.of(RawDhcpMessage.IA_NA);
          case 6 -> List.of(RawDhcpMessage.IA_PD);
          default -> List.of(RawDhcpMessage.IA_NA, RawDhcpMessage.IA_PD);
        };
    byte[] duid =
        ByteBuffer.allocate(10).putInt(0x0003_0001).putShort((short) 0x0200).putInt(number).array();
    return new SimulatedDhcpClient(number, duid, iaTypes, relayPath(number, 0));
  }

  private static List<SimulatedRelayHop> relayPath(int number, int port) {
    return switch (number % 4) {
      case 1 -> SimulatedRelayHop.west(number, port);
      case 2 -> SimulatedRelayHop.campus(number, port);
      default -> SimulatedRelayHop.east(number, port);
    };
  }

  /** Returns the number of the client with this hexadecimal DUID. */
  public static int numberOf(String duid) {
    return HexFormat.fromHexDigits(duid, duid.length() - 8, duid.length());
  }

  public byte[] duid() {
    return duid.clone();
  }

  public List<Lease> heldLeases() {
    return heldLeases;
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
   * Builds a Solicit with rapid commit for all of the client's IAs. The server grants existing
   * leases again.
   */
  public byte[] buildSolicit(int transaction) {
    RawDhcpMessage message =
        newMessage(RawDhcpMessage.SOLICIT, transaction)
            .addOption(RawDhcpMessage.RAPID_COMMIT, new byte[0]);
    iaTypes.forEach(ia -> message.addOption(ia, encodeIa(List.of(), ia)));
    return wrapInRelays(message);
  }

  /** Builds a Renew, Rebind, Release or Decline for some of the client's leases. */
  public byte[] buildMessage(int type, int transaction, List<Lease> leases) {
    RawDhcpMessage message = newMessage(type, transaction);
    if (type != RawDhcpMessage.REBIND) {
      message.addOption(RawDhcpMessage.SERVERID, serverDuid);
    }
    leases.stream()
        .map(Lease::ia)
        .distinct()
        .forEach(ia -> message.addOption(ia, encodeIa(leases, ia)));
    return wrapInRelays(message);
  }

  private RawDhcpMessage newMessage(int type, int transaction) {
    return RawDhcpMessage.of(type, transaction)
        .addOption(RawDhcpMessage.CLIENTID, duid)
        .addOption(RawDhcpMessage.ELAPSED_TIME, new byte[2]);
  }

  private byte[] encodeIa(List<Lease> leases, int ia) {
    ByteArrayOutputStream octets = new ByteArrayOutputStream();
    octets.writeBytes(ByteBuffer.allocate(IA_HEADER_OCTETS).putInt(number + 1).array());
    for (Lease lease : leases) {
      if (lease.ia() == ia) {
        int code = ia == RawDhcpMessage.IA_NA ? RawDhcpMessage.IAADDR : RawDhcpMessage.IAPREFIX;
        octets.writeBytes(RawDhcpMessage.option(code, lease.body().octets()));
      }
    }
    return octets.toByteArray();
  }

  private byte[] wrapInRelays(RawDhcpMessage message) {
    byte[] octets = message.octets();
    for (int count = 0; count < hops.size(); count++) {
      octets = RawDhcpMessage.relayForward(count, hops.get(hops.size() - 1 - count), octets);
    }
    return octets;
  }

  /**
   * Stores the leases that a reply grants or renews, and keeps those of IAs that it does not
   * mention.
   *
   * @return the leases in the reply
   */
  public List<Lease> applyReply(List<RawDhcpOption> reply) {
    List<Lease> current = new ArrayList<>();
    List<Integer> repliedIaTypes = new ArrayList<>();
    for (RawDhcpOption option : reply) {
      if (option.code() == RawDhcpMessage.SERVERID) {
        serverDuid = option.data();
      }
      if (option.code() == RawDhcpMessage.IA_NA || option.code() == RawDhcpMessage.IA_PD) {
        repliedIaTypes.add(option.code());
        byte[] data = option.data();
        for (RawDhcpOption inner : RawDhcpOption.parse(data, IA_HEADER_OCTETS, data.length)) {
          if (inner.code() == RawDhcpMessage.IAADDR || inner.code() == RawDhcpMessage.IAPREFIX) {
            String body = HexFormat.of().formatHex(inner.data());
            Lease lease = new Lease(option.code(), new HexBytes(body));
            if (lease.validSeconds() > 0) {
              current.add(lease);
            }
          }
        }
      }
    }
    List<Lease> granted = List.copyOf(current);
    heldLeases.stream().filter(lease -> !repliedIaTypes.contains(lease.ia())).forEach(current::add);
    heldLeases = List.copyOf(current);
    return granted;
  }

  /** Returns true if the client has ever released or declined a lease. */
  public boolean hasReleased() {
    return hasReleased;
  }

  /** Forgets leases that the client has released or declined. */
  public void drop(List<Lease> leases) {
    hasReleased = true;
    heldLeases = heldLeases.stream().filter(lease -> !leases.contains(lease)).toList();
  }
}
