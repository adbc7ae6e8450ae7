package bindery.deploy.testbed.client;

import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Holds one address or prefix as the server sent it.
 *
 * @param body the data of its IAADDR or IAPREFIX option, in hexadecimal
 */
public record DhcpLease(Ia ia, String body) {
  private static final HexFormat HEX = HexFormat.of();

  /** Identifies an identity association. Its type is the code of its option. */
  public record Ia(int type, int id) {
    public static Ia address(int id) {
      return new Ia(RawDhcpMessage.IA_NA, id);
    }

    public static Ia prefix(int id) {
      return new Ia(RawDhcpMessage.IA_PD, id);
    }

    int leaseOption() {
      return type == RawDhcpMessage.IA_NA ? RawDhcpMessage.IAADDR : RawDhcpMessage.IAPREFIX;
    }
  }

  /** Returns a prefix that a client can ask for. The lifetimes are in seconds. */
  public static DhcpLease prefixHint(Ia ia, String address, int length, int preferred, int valid) {
    return new DhcpLease(
        ia,
        "%08x%08x%02x".formatted(preferred, valid, length)
            + HEX.formatHex(SimulatedRelayHop.parseAddress(address)));
  }

  /** Converts an address or prefix from text to the format of {@link #key}. */
  public static String keyOf(String text) {
    String[] parts = text.split("/", -1);
    String address = HEX.formatHex(SimulatedRelayHop.parseAddress(parts[0]));
    return parts.length == 1 ? "address/" + address + "/128" : "prefix/" + address + "/" + parts[1];
  }

  /** Returns {@code KIND/ADDRESS-HEX/LENGTH}, by which all judges identify a lease. */
  public String key() {
    byte[] octets = octets();
    return isAddress()
        ? "address/" + HEX.formatHex(octets, 0, 16) + "/128"
        : "prefix/" + HEX.formatHex(octets, 9, 25) + "/" + (octets[8] & 0xff);
  }

  public boolean isAddress() {
    return ia.type() == RawDhcpMessage.IA_NA;
  }

  public long preferredSeconds() {
    return Integer.toUnsignedLong(ByteBuffer.wrap(octets()).getInt(isAddress() ? 16 : 0));
  }

  public long validSeconds() {
    return Integer.toUnsignedLong(ByteBuffer.wrap(octets()).getInt(isAddress() ? 20 : 4));
  }

  byte[] octets() {
    return HEX.parseHex(body);
  }
}
