package bindery.deploy.kea;

import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/**
 * Describes one access line of the {@link SubscriberNetwork}, and what its relays add to a message.
 *
 * @param number unique among all lines
 */
public record SubscriberLine(SubscriberNetwork.Port port, int number) {
  private static final HexFormat HEX = HexFormat.of();

  public String name() {
    return "line-" + number;
  }

  /** Returns the data of option 37. */
  public byte[] remoteId() {
    byte[] name = name().getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(4 + name.length).putInt(32_473).put(name).array();
  }

  /** Returns true if relay data, in hexadecimal, has this line's remote-ID. */
  public boolean isIn(String relayData) {
    return relayData.contains(
        HEX.formatHex(RawDhcpMessage.option(RawDhcpMessage.REMOTE_ID, remoteId())));
  }

  /** Returns the address from which the client sends on this line. */
  public String peer() {
    return "fe80::1:" + Integer.toHexString(number);
  }

  /** Returns the MAC address of the line's cable modem; empty if it has none. */
  public String modem() {
    return port == SubscriberNetwork.Port.CABLE
        ? "02:00:5e:cc:%02x:%02x".formatted(number >> 8, number & 0xff)
        : "";
  }

  /** Returns the relays, the one nearest to the client first. */
  public List<SimulatedRelayHop> hops() {
    byte[] link = SimulatedRelayHop.parseAddress(port.linkAddress);
    byte[] peer = SimulatedRelayHop.parseAddress(peer());
    if (port == SubscriberNetwork.Port.DSL) { // the access node is a layer 2 relay (RFC 6221)
      return List.of(
          new SimulatedRelayHop(
              new byte[16], peer, RawDhcpMessage.option(RawDhcpMessage.REMOTE_ID, remoteId())),
          new SimulatedRelayHop(
              link, peer, RawDhcpMessage.option(RawDhcpMessage.RELAY_ID, port.relayId())));
    }
    ByteArrayOutputStream options = new ByteArrayOutputStream();
    options.writeBytes(SimulatedRelayHop.options(port.device(), name(), port.relayId()));
    if (!modem().isEmpty()) {
      options.writeBytes(
          RawDhcpMessage.option(
              RawDhcpMessage.VENDOR_OPTS,
              HEX.parseHex("0000118b04020006" + modem().replace(":", ""))));
    }
    return List.of(new SimulatedRelayHop(link, peer, options.toByteArray()));
  }

  @Override
  public String toString() {
    return name() + " on " + port.device();
  }
}
