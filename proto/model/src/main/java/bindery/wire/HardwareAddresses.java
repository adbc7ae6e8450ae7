package bindery.wire;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the hardware addresses that a client's own message shows. Unlike an address in a server's
 * lease record, they cannot be those of a former client. An absent address is empty. The store's
 * rows depend on the results, so a change needs a new cluster level.
 *
 * @param duid the octets of the client's DUID
 * @param fromRelay from option 79 (RFC 6939)
 * @param fromLinkLocal from a link-local address with an EUI-64 interface identifier
 */
public record HardwareAddresses(Bytes duid, Bytes fromRelay, Bytes fromLinkLocal) {
  // The address follows the type, the hardware type and, in a DUID-LLT, the time (RFC 8415 11.2 and
  // 11.4). In option 79 it follows the hardware type.
  private static final int DUID_LLT = 1;
  private static final int DUID_LL = 3;
  private static final int DUID_LLT_OFFSET = 8;
  private static final int DUID_LL_OFFSET = 4;
  private static final int OPTION_OFFSET = 2;
  private static final int MAC_SIZE = 6;
  private static final long LINK_LOCAL_PREFIX = 0xfe80L << 48;

  /** Extracts the addresses. The hops start with the relay nearest to the server. */
  public static HardwareAddresses of(Bytes duid, List<RelayHop> hops) {
    Bytes fromRelay = Bytes.EMPTY;
    Ipv6Address peer = Ipv6Address.UNSPECIFIED;
    for (RelayHop hop : hops) {
      fromRelay =
          hop.option(OptionCode.CLIENT_LINKLAYER_ADDRESS)
              .map(option -> tail(option.data(), OPTION_OFFSET))
              .orElse(fromRelay);
      peer = hop.peerAddress();
    }
    return new HardwareAddresses(duid, fromRelay, decodeEui64(peer));
  }

  // RFC 4291 appendix A inserts ff:fe and inverts the universal/local bit.
  private static Bytes decodeEui64(Ipv6Address peer) {
    if (peer.high() != LINK_LOCAL_PREFIX || (peer.low() >>> 24 & 0xffff) != 0xfffe) {
      return Bytes.EMPTY;
    }
    byte[] octets = peer.toArray();
    return Bytes.wrap(
        new byte[] {
          (byte) (octets[8] ^ 2), octets[9], octets[10], octets[13], octets[14], octets[15]
        });
  }

  private static Bytes tail(Bytes octets, int offset) {
    return offset >= octets.size()
        ? Bytes.EMPTY
        : Bytes.of(octets.toArray(), offset, octets.size() - offset);
  }

  private Bytes fromDuid() {
    return switch (duid.size() < Short.BYTES ? 0 : duid.at(0) << 8 | duid.at(1)) {
      case DUID_LLT -> tail(duid, DUID_LLT_OFFSET);
      case DUID_LL -> tail(duid, DUID_LL_OFFSET);
      default -> Bytes.EMPTY;
    };
  }

  /** Returns true if the message has this address. Some vendors end a DUID of any type with it. */
  public boolean confirms(Bytes address) {
    return !address.isEmpty()
        && (address.equals(fromDuid())
            || address.equals(fromRelay)
            || address.equals(fromLinkLocal)
            || (duid.size() > MAC_SIZE && address.equals(tail(duid, duid.size() - MAC_SIZE))));
  }

  /**
   * Returns the client's addresses, the most reliable first.
   *
   * @param reported the server's value, or empty. It is omitted if option 79 contradicts it, or if
   *     the DUID and the link-local address agree on another one
   */
  public List<Bytes> ranked(Bytes reported) {
    Bytes fromDuid = fromDuid();
    boolean isSettled =
        !fromRelay.isEmpty() || (!fromDuid.isEmpty() && fromDuid.equals(fromLinkLocal));
    List<Bytes> addresses =
        new ArrayList<>(
            List.of(fromRelay, isSettled ? Bytes.EMPTY : reported, fromDuid, fromLinkLocal));
    addresses.removeIf(Bytes::isEmpty);
    return addresses;
  }
}
