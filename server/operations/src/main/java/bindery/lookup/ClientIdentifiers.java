package bindery.lookup;

import bindery.base.OpaqueId;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import bindery.store.scan.BindingDetails;
import bindery.v1.LeaseHolder;
import bindery.wire.CableModem;
import bindery.wire.DhcpOption;
import bindery.wire.HardwareAddresses;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Extracts the identifiers of a client and its access line from the stored DUID and relay data. */
final class ClientIdentifiers {

  private final Duid client;
  private final Bytes hardwareAddress;
  private final Optional<Bytes> modem;
  private final List<RelayHop> hops;

  /**
   * Parses the relay data.
   *
   * @param hardwareAddress as reported by the server; may be empty
   * @param relayData the data of OPTION_LQ_RELAY_DATA; may be empty
   */
  ClientIdentifiers(Duid client, Bytes hardwareAddress, Bytes relayData) {
    this.client = client;
    this.hardwareAddress = hardwareAddress;
    hops = RelayData.hopsOf(relayData.toArray(), relayData.size());
    modem = CableModem.address(hops);
  }

  static ClientIdentifiers of(BindingDetails binding) {
    return new ClientIdentifiers(
        binding.key().client(), binding.hardwareAddress(), binding.relayData());
  }

  /** Returns the data of a relay option, starting with the relay nearest to the client. */
  List<Bytes> relayOptions(int code) {
    List<Bytes> values = new ArrayList<>();
    for (int i = hops.size() - 1; i >= 0; i--) {
      for (DhcpOption option : hops.get(i).options()) {
        if (option.code() == code) {
          values.add(option.data());
        }
      }
    }
    return values;
  }

  /** Returns the known hardware addresses, the most reliable first. */
  private List<Bytes> hardwareAddresses() {
    return HardwareAddresses.of(client.octets(), hops).ranked(hardwareAddress);
  }

  /** Returns true if an address of the client or of its cable modem passes the test. */
  boolean anyHardwareAddress(Predicate<Bytes> test) {
    return hardwareAddresses().stream().anyMatch(test) || modem.filter(test).isPresent();
  }

  /** Returns the remote-IDs that are too short to have an enterprise number, and so an index. */
  List<Bytes> unindexedRemoteIds() {
    return relayOptions(OptionCode.REMOTE_ID).stream()
        .filter(id -> id.size() < RemoteId.SIZE_MIN && OpaqueId.isText(id.toArray()))
        .toList();
  }

  /** Returns true if a relay set this link-address, or if it is {@code ::} and none set any. */
  boolean hasLinkAddress(Ipv6Address address) {
    Predicate<RelayHop> isSame = hop -> hop.linkAddress().equals(address);
    return address.isUnspecified()
        ? !hops.isEmpty() && hops.stream().allMatch(isSame)
        : hops.stream().anyMatch(isSame);
  }

  /** Formats these identifiers and the given ones. The caller adds the link and the host name. */
  LeaseHolder.Builder format(List<Duid> relayIds, List<RemoteId> remoteIds) {
    LeaseHolder.Builder holder = LeaseHolder.newBuilder().setClient(client.toString());
    List<Bytes> hardwareAddresses = hardwareAddresses();
    if (!hardwareAddresses.isEmpty()) {
      holder.setHardwareAddress(IdentifierText.formatHardwareAddress(hardwareAddresses.get(0)));
    }
    if (!hops.isEmpty()) {
      Ipv6Address link = RelayData.nearest(hops, RelayHop::linkAddress).linkAddress();
      holder.setLinkAddress(link.isUnspecified() ? "" : link.toString());
    }
    relayIds.forEach(id -> holder.addRelayIds(id.toString()));
    remoteIds.forEach(id -> holder.addRemoteIds(IdentifierText.format(id)));
    unindexedRemoteIds().forEach(id -> holder.addRemoteIds(IdentifierText.format(id)));
    modem.map(IdentifierText::formatHardwareAddress).ifPresent(holder::setModemAddress);
    relayOptions(OptionCode.INTERFACE_ID)
        .forEach(id -> holder.addInterfaceIds(IdentifierText.format(id)));
    relayOptions(OptionCode.SUBSCRIBER_ID)
        .forEach(id -> holder.addSubscriberIds(IdentifierText.format(id)));
    return holder;
  }
}
