package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.wire.CableModem;
import bindery.wire.DhcpOption;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.List;
import java.util.Optional;

/**
 * Identifies a subscriber's line by what the relay nearest to the client reports. Many relays send
 * neither a relay-ID nor a remote-ID, so only this shows that a client has moved.
 *
 * @param modem the MAC address of the cable modem; empty if there is none
 * @param peer the address from which the client sent its message
 */
public record AccessLine(
    Ipv6Address linkAddress, Bytes interfaceId, Bytes subscriberId, Bytes modem, Ipv6Address peer) {
  static final AccessLine NONE =
      new AccessLine(
          Ipv6Address.UNSPECIFIED, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, Ipv6Address.UNSPECIFIED);

  boolean hasPortOf(AccessLine other) {
    return linkAddress.equals(other.linkAddress)
        && interfaceId.equals(other.interfaceId)
        && subscriberId.equals(other.subscriberId);
  }

  /** Parses stored relay data; empty if there is none or it is malformed. */
  public static Optional<AccessLine> of(Bytes relayData) {
    List<RelayHop> hops = RelayData.hopsOf(relayData.toArray(), relayData.size());
    if (hops.isEmpty()) {
      return Optional.empty();
    }
    Ipv6Address linkAddress = RelayData.nearest(hops, RelayHop::linkAddress).linkAddress();
    // The innermost value of each option wins.
    AccessLine line = NONE;
    Bytes modem = CableModem.address(hops).orElse(Bytes.EMPTY);
    for (RelayHop hop : hops) {
      line =
          new AccessLine(
              linkAddress,
              hop.option(OptionCode.INTERFACE_ID).map(DhcpOption::data).orElse(line.interfaceId),
              hop.option(OptionCode.SUBSCRIBER_ID).map(DhcpOption::data).orElse(line.subscriberId),
              modem,
              hop.peerAddress());
    }
    return Optional.of(line);
  }
}
