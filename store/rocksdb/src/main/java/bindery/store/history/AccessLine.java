package bindery.store.history;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.wire.DhcpOption;
import bindery.wire.MalformedMessageException;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.List;
import java.util.Optional;

/**
 * Identifies a subscriber's line by what the relay nearest to the client reports. Many relays send
 * neither a relay-ID nor a remote-ID, so only this shows that a client has moved.
 */
record AccessLine(Ipv6Address linkAddress, Bytes interfaceId, Bytes subscriberId) {

  /**
   * Returns true if two values of stored relay data name different lines. Missing or malformed
   * relay data names none. Parses only if the bytes differ, which they do not in a usual renewal.
   */
  static boolean differs(Bytes before, Bytes after) {
    if (before.equals(after)) {
      return false;
    }
    Optional<AccessLine> former = of(before);
    return former.isPresent() && of(after).filter(line -> !line.equals(former.get())).isPresent();
  }

  private static Optional<AccessLine> of(Bytes relayData) {
    int size = relayData.size() - Ipv6Address.SIZE;
    if (size <= 0) {
      return Optional.empty();
    }
    Bytes message = Bytes.of(relayData.toArray(), Ipv6Address.SIZE, size);
    List<RelayHop> hops;
    try {
      hops = new RelayData(Ipv6Address.UNSPECIFIED, message).hops();
    } catch (MalformedMessageException e) {
      return Optional.empty();
    }
    // The innermost value of each wins. A layer 2 relay has no link-address (RFC 6221).
    AccessLine line = new AccessLine(Ipv6Address.UNSPECIFIED, Bytes.EMPTY, Bytes.EMPTY);
    for (RelayHop hop : hops) {
      line =
          new AccessLine(
              hop.linkAddress().isUnspecified() ? line.linkAddress : hop.linkAddress(),
              hop.option(OptionCode.INTERFACE_ID).map(DhcpOption::data).orElse(line.interfaceId),
              hop.option(OptionCode.SUBSCRIBER_ID).map(DhcpOption::data).orElse(line.subscriberId));
    }
    return Optional.of(line);
  }
}
