package bindery.deploy.testbed.client;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * Holds the link-address, peer-address and options that one simulated relay adds to a client's
 * message.
 */
public final class SimulatedRelayHop {
  private static final int ENTERPRISE = 32473; // RFC 5612: for documentation
  private static final byte[] EAST = HexFormat.of().parseHex("0003000102005e100001");
  private static final byte[] WEST = HexFormat.of().parseHex("000200007ed977657374");
  private static final byte[] CAMPUS = HexFormat.of().parseHex("000100012c00000002005e100003");

  private final byte[] link;
  private final byte[] peer;
  private final byte[] options;

  public SimulatedRelayHop(byte[] link, byte[] peer, byte[] options) {
    this.link = link;
    this.peer = peer;
    this.options = options;
  }

  public byte[] link() {
    return link;
  }

  public byte[] peer() {
    return peer;
  }

  public byte[] options() {
    return options;
  }

  /** Returns the path through a relay that has one link. */
  public static List<SimulatedRelayHop> east(int client, int port) {
    return List.of(
        new SimulatedRelayHop(
            parseAddress("2001:db8:a::1"),
            linkLocal(client),
            options("ge-" + port % 8 + "/" + client % 20, "east-" + port + "-" + client, EAST)));
  }

  /** Returns the path through a relaying access node and an upstream relay, outermost first. */
  public static List<SimulatedRelayHop> west(int client, int port) {
    int node = client % 3 + 1;
    byte[] inner = parseAddress("2001:db8:b::" + node);
    byte[] accessRelayId = HexFormat.of().parseHex("0003000102005e1000b" + node);
    return List.of(
        new SimulatedRelayHop(
            parseAddress("2001:db8:bb::1"), inner, options("ae" + node, "west-node-" + node, WEST)),
        new SimulatedRelayHop(
            inner,
            linkLocal(client),
            options("xdsl-" + client, "line-" + port + "-" + client, accessRelayId)));
  }

  /** Returns the path through the relay of a shared network. */
  public static List<SimulatedRelayHop> campus(int client, int port) {
    return List.of(
        new SimulatedRelayHop(
            parseAddress("2001:db8:cc::1"),
            linkLocal(client),
            options("vlan" + client % 40, "room-" + port + "-" + client, CAMPUS)));
  }

  public static byte[] options(String interfaceId, String remoteId, byte[] relayId) {
    ByteArrayOutputStream octets = new ByteArrayOutputStream();
    octets.writeBytes(
        RawDhcpMessage.option(
            RawDhcpMessage.INTERFACE_ID, interfaceId.getBytes(StandardCharsets.US_ASCII)));
    byte[] name = remoteId.getBytes(StandardCharsets.US_ASCII);
    octets.writeBytes(
        RawDhcpMessage.option(
            RawDhcpMessage.REMOTE_ID,
            ByteBuffer.allocate(4 + name.length).putInt(ENTERPRISE).put(name).array()));
    octets.writeBytes(RawDhcpMessage.option(RawDhcpMessage.RELAY_ID, relayId));
    return octets.toByteArray();
  }

  public static byte[] linkLocal(int client) {
    return ByteBuffer.allocate(16)
        .putLong(0xfe80L << 48)
        .putLong(0x0200_00ff_fe00_0000L | client)
        .array();
  }

  /** Parses an IPv6 address into its octets. */
  public static byte[] parseAddress(String text) {
    try {
      return InetAddress.getByName(text).getAddress();
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(text, e);
    }
  }
}
