package bindery.deploy.testbed.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The code and data of one DHCPv6 option, parsed without any production code. */
public final class RawDhcpOption {
  private final int code;
  private final byte[] data;

  private RawDhcpOption(int code, byte[] data) {
    this.code = code;
    this.data = data;
  }

  public int code() {
    return code;
  }

  /** Returns the internal array, which the caller must not modify. */
  public byte[] data() {
    return data;
  }

  public static List<RawDhcpOption> parse(byte[] octets, int from, int to) {
    List<RawDhcpOption> options = new ArrayList<>();
    int offset = from;
    while (offset < to) {
      int code = readUint16(octets, offset);
      int length = readUint16(octets, offset + 2);
      if (offset + 4 + length > to) {
        throw new AssertionError("option " + code + " runs past its end at " + offset);
      }
      options.add(
          new RawDhcpOption(code, Arrays.copyOfRange(octets, offset + 4, offset + 4 + length)));
      offset += 4 + length;
    }
    return options;
  }

  private static int readUint16(byte[] octets, int offset) {
    return (octets[offset] & 0xff) << 8 | (octets[offset + 1] & 0xff);
  }
}
