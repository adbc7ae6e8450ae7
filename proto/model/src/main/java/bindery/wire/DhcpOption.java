package bindery.wire;

import bindery.model.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the code and the unparsed data of one DHCPv6 option (RFC 8415 21.1).
 *
 * @param code 0..65535
 * @param data without code and length; at most 65,535 octets
 */
public record DhcpOption(int code, Bytes data) {
  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException if code or size is out of range
   */
  public DhcpOption {
    if (code < 0 || code > 0xffff) {
      throw new IllegalArgumentException("invalid option code " + code + " (expected 0..65535)");
    }
    if (data.size() > 0xffff) {
      throw new IllegalArgumentException(
          "option data too long: " + data.size() + " octets (expected at most 65535)");
    }
  }

  /**
   * Decodes consecutive options.
   *
   * @throws MalformedMessageException if they do not fill the input exactly; its offset is relative
   *     to the first option
   */
  public static List<DhcpOption> decodeAll(Bytes octets) throws MalformedMessageException {
    byte[] array = octets.toArray();
    List<DhcpOption> decoded = new ArrayList<>();
    OptionReader options = new OptionReader(OctetReader.of(array, 0, array.length));
    while (options.next()) {
      decoded.add(new DhcpOption(options.code(), options.data().rest()));
    }
    return List.copyOf(decoded);
  }

  /** Returns the code and the data in hexadecimal, such as {@code 39:0001}. */
  @Override
  public String toString() {
    return code + ":" + data;
  }
}
