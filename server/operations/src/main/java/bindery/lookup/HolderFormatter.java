package bindery.lookup;

import bindery.base.OpaqueId;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.store.row.ClientIdentifiers;
import bindery.store.row.IndexedField;
import bindery.v1.LeaseHolder;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.List;

/** Formats the identifiers of a client and its access line for a response. */
final class HolderFormatter {
  private HolderFormatter() {}

  /** The caller adds the link and the host name. */
  static LeaseHolder.Builder format(ClientIdentifiers client, List<Duid> relayIds) {
    LeaseHolder.Builder holder = LeaseHolder.newBuilder().setClient(client.client().toString());
    List<Bytes> hardwareAddresses = client.hardwareAddresses();
    if (!hardwareAddresses.isEmpty()) {
      holder.setHardwareAddress(IdentifierText.formatHardwareAddress(hardwareAddresses.get(0)));
    }
    if (!client.hops().isEmpty()) {
      Ipv6Address link = RelayData.nearest(client.hops(), RelayHop::linkAddress).linkAddress();
      holder.setLinkAddress(link.isUnspecified() ? "" : link.toString());
    }
    relayIds.forEach(id -> holder.addRelayIds(id.toString()));
    client.remoteIds().forEach(id -> holder.addRemoteIds(IdentifierText.format(id)));
    shortRemoteIds(client).forEach(id -> holder.addRemoteIds(IdentifierText.format(id)));
    client
        .modemAddress()
        .map(IdentifierText::formatHardwareAddress)
        .ifPresent(holder::setModemAddress);
    IndexedField.INTERFACE_ID
        .valuesOf(client)
        .forEach(id -> holder.addInterfaceIds(IdentifierText.format(id)));
    IndexedField.SUBSCRIBER_ID
        .valuesOf(client)
        .forEach(id -> holder.addSubscriberIds(IdentifierText.format(id)));
    return holder;
  }

  /** Returns the remote-IDs that are too short to have an enterprise number, if they are text. */
  static List<Bytes> shortRemoteIds(ClientIdentifiers client) {
    List<Bytes> ids = IndexedField.SHORT_REMOTE_ID.valuesOf(client);
    return ids.isEmpty() ? ids : ids.stream().filter(id -> OpaqueId.isText(id.toArray())).toList();
  }
}
