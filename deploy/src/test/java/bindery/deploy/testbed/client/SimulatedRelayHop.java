package bindery.deploy.testbed.client;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Holds the link-address, peer-address and options that one simulated relay adds to a client's
 * message.
 */
public final class SimulatedRelayHop {
  private static final int ENTERPRISE = 32473; // RFC 5612: for documentation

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
