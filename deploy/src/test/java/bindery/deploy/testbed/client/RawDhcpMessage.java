package bindery.deploy.testbed.client;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Builds the DHCPv6 messages of clients and relays (RFC 8415 8, 9), and unwraps the server's
 * replies.
 */
public final class RawDhcpMessage {
  public static final int SOLICIT = 1;
  public static final int REQUEST = 3;
  public static final int RENEW = 5;
  public static final int REBIND = 6;
  public static final int REPLY = 7;
  public static final int RELEASE = 8;
  public static final int DECLINE = 9;
  public static final int RELAY_FORW = 12;
  public static final int RELAY_REPL = 13;
  public static final int ADDR_REG_INFORM = 36;
  public static final int ADDR_REG_REPLY = 37;

  public static final int CLIENTID = 1;
  public static final int SERVERID = 2;
  public static final int IA_NA = 3;
  public static final int IAADDR = 5;
  public static final int ELAPSED_TIME = 8;
  public static final int RELAY_MSG = 9;
  public static final int STATUS_CODE = 13;
  public static final int RAPID_COMMIT = 14;
  public static final int VENDOR_OPTS = 17;
  public static final int INTERFACE_ID = 18;
  public static final int IA_PD = 25;
  public static final int IAPREFIX = 26;
  public static final int REMOTE_ID = 37;
  public static final int RELAY_ID = 53;

  private static final int HEADER_OCTETS = 4;
  private static final int RELAY_HEADER_OCTETS = 34;

  private static final AtomicInteger TRANSACTIONS = new AtomicInteger();

  private final int transaction;
  private final ByteArrayOutputStream octets = new ByteArrayOutputStream();

  private RawDhcpMessage(int transaction, byte[] start) {
    this.transaction = transaction;
    octets.writeBytes(start);
  }

  /** Creates a client message with a new transaction ID and no options. */
  public static RawDhcpMessage of(int type) {
    int transaction = TRANSACTIONS.incrementAndGet() & 0xff_ffff;
    return new RawDhcpMessage(
        transaction, ByteBuffer.allocate(HEADER_OCTETS).putInt(type << 24 | transaction).array());
  }

  /** Returns this message as these relays forward it. The one nearest to the client is first. */
  public RawDhcpMessage via(List<SimulatedRelayHop> hops) {
    byte[] relayed = octets();
    for (int count = 0; count < hops.size(); count++) {
      relayed = relayForward(count, hops.get(count), relayed);
    }
    return new RawDhcpMessage(transaction, relayed);
  }

  /** Wraps a message in a RELAY-FORW. */
  public static byte[] relayForward(int hopCount, SimulatedRelayHop hop, byte[] inner) {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    message.write(RELAY_FORW);
    message.write(hopCount);
    message.writeBytes(hop.link());
    message.writeBytes(hop.peer());
    message.writeBytes(hop.options());
    message.writeBytes(option(RELAY_MSG, inner));
    return message.toByteArray();
  }

  /** Appends an option and returns this message. */
  public RawDhcpMessage addOption(int code, byte[] data) {
    octets.writeBytes(option(code, data));
    return this;
  }

  public byte[] octets() {
    return octets.toByteArray();
  }

  public static byte[] option(int code, byte[] data) {
    return ByteBuffer.allocate(4 + data.length)
        .putShort((short) code)
        .putShort((short) data.length)
        .put(data)
        .array();
  }

  /**
   * Unwraps the RELAY-REPL layers and returns the options of the REPLY. Returns an empty list if
   * the datagram is not a reply to this transaction.
   */
  List<RawDhcpOption> replyOptions(byte[] datagram) {
    byte[] message = datagram;
    while (message.length > RELAY_HEADER_OCTETS && message[0] == RELAY_REPL) {
      message =
          RawDhcpOption.parse(message, RELAY_HEADER_OCTETS, message.length).stream()
              .filter(option -> option.code() == RELAY_MSG)
              .findFirst()
              .map(RawDhcpOption::data)
              .orElse(new byte[0]);
    }
    if (message.length < HEADER_OCTETS
        || (message[0] != REPLY && message[0] != ADDR_REG_REPLY)
        || (ByteBuffer.wrap(message).getInt() & 0xff_ffff) != transaction) {
      return List.of();
    }
    return RawDhcpOption.parse(message, HEADER_OCTETS, message.length);
  }
}
