package bindery.kea.lease;

import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.UpdateLimits;
import bindery.wire.DhcpOption;
import bindery.wire.HardwareAddresses;
import bindery.wire.MalformedMessageException;
import bindery.wire.MessageType;
import bindery.wire.OctetReader;
import bindery.wire.OptionReader;
import bindery.wire.RelayHop;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses and verifies the hardware address of a Kea lease.
 *
 * <p>When Kea gives a used lease to another client, it keeps the former client's address until the
 * first renewal, and nothing in the lease shows that. Kea derives the address from the client's
 * message, so one that the DUID and the relay data lack is dropped.
 */
final class KeaHardwareAddress {
  private KeaHardwareAddress() {}

  /** Returns the address; empty if it is invalid or may belong to another client. */
  static ByteString parse(String text, ByteString client, List<bindery.v1.RelayHop> relays) {
    if (text.isEmpty()) {
      return ByteString.EMPTY;
    }
    try {
      Bytes address = Bytes.parseHex(text);
      Bytes duid = Bytes.wrap(client.toByteArray());
      // The DUID confirms most addresses, which saves parsing the relay options.
      boolean isOwn =
          HardwareAddresses.of(duid, List.of()).confirms(address)
              || HardwareAddresses.of(duid, decode(relays)).confirms(address);
      return isOwn && address.size() <= UpdateLimits.HARDWARE_ADDRESS_BYTES_MAX
          ? ByteString.copyFrom(address.toArray())
          : ByteString.EMPTY;
    } catch (IllegalArgumentException | MalformedMessageException e) {
      return ByteString.EMPTY; // the lease is kept, as in Kea
    }
  }

  private static List<RelayHop> decode(List<bindery.v1.RelayHop> relays)
      throws MalformedMessageException {
    List<RelayHop> hops = new ArrayList<>();
    for (bindery.v1.RelayHop relay : relays) {
      byte[] octets = relay.getOptions().toByteArray();
      OptionReader reader = new OptionReader(OctetReader.of(octets, 0, octets.length));
      List<DhcpOption> options = new ArrayList<>();
      while (reader.next()) {
        options.add(new DhcpOption(reader.code(), reader.data().rest()));
      }
      hops.add(
          new RelayHop(
              MessageType.RELAY_FORW,
              relay.getHopCount(),
              Ipv6Address.of(relay.getLinkAddress().toByteArray()),
              Ipv6Address.of(relay.getPeerAddress().toByteArray()),
              options));
    }
    return hops;
  }
}
