package bindery.wire;

import bindery.model.Bytes;
import bindery.model.OptionCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Finds the MAC address of a client's cable modem, which a CMTS adds to the relayed message as a
 * CableLabs vendor option (CL-SP-CANN-DHCP-Reg, CL_OPTION_CM_MAC_ADDRESS). The store's rows depend
 * on the result, so a change needs a new cluster level.
 */
public final class CableModem {
  private static final int CABLELABS = 4491;
  private static final int MODEM_ADDRESS = 1026;

  private CableModem() {}

  /**
   * Returns the address that the relay nearest to the client reports; empty if none does.
   *
   * @param hops starting with the relay nearest to the server
   */
  public static Optional<Bytes> address(List<RelayHop> hops) {
    Optional<Bytes> innermost = Optional.empty();
    for (RelayHop hop : hops) {
      for (DhcpOption option : hop.options()) {
        Optional<Bytes> address = address(option);
        innermost = address.isPresent() ? address : innermost;
      }
    }
    return innermost;
  }

  /** Returns the address in this option; empty if it has none or is malformed. */
  public static Optional<Bytes> address(DhcpOption option) {
    if (option.code() != OptionCode.VENDOR_OPTS || option.data().size() < Integer.BYTES) {
      return Optional.empty();
    }
    byte[] data = option.data().toArray();
    if (ByteBuffer.wrap(data).getInt() != CABLELABS) {
      return Optional.empty();
    }
    try {
      OctetReader content = OctetReader.of(data, 0, data.length);
      var unused = content.uint32("enterprise-number");
      OptionReader inner = new OptionReader(content);
      while (inner.next()) {
        if (inner.code() == MODEM_ADDRESS) {
          return Optional.of(inner.data().rest()).filter(address -> !address.isEmpty());
        }
      }
      return Optional.empty();
    } catch (MalformedMessageException e) {
      return Optional.empty();
    }
  }
}
