package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.RemoteId;
import bindery.wire.CableModem;
import bindery.wire.DhcpOption;
import bindery.wire.HardwareAddresses;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the identifiers of a client and its access line from a binding or a history record. The
 * search index holds them, so this class is part of the apply rules.
 *
 * <p>It parses the relay data on first use, which a usual renewal never needs. Not thread-safe.
 */
public final class ClientIdentifiers {
  private final Duid client;
  private final Bytes hardwareAddress;
  private final Bytes relayData;
  private final List<RemoteId> remoteIds;
  private final List<String> hostnames;
  private @Nullable List<RelayHop> hops;

  /**
   * Creates the identifiers. The caller must not modify the lists afterwards.
   *
   * @param hardwareAddress as reported by the server; may be empty
   * @param relayData the data of OPTION_LQ_RELAY_DATA; may be empty
   * @param hostnames as reported by the server
   */
  public ClientIdentifiers(
      Duid client,
      Bytes hardwareAddress,
      Bytes relayData,
      List<RemoteId> remoteIds,
      List<String> hostnames) {
    this.client = client;
    this.hardwareAddress = hardwareAddress;
    this.relayData = relayData;
    this.remoteIds = remoteIds;
    this.hostnames = hostnames;
  }

  /** Returns the identifiers that a binding has now. They do not follow its later changes. */
  public static ClientIdentifiers of(BindingRecord binding) {
    List<String> hostnames = new ArrayList<>(0);
    for (LeaseRecord lease : binding.leases().values()) {
      String hostname = lease.description().hostname();
      // A further lease with the same name must not count as a change.
      boolean isRepeated = !hostnames.isEmpty() && hostname.equals(hostnames.get(0));
      if (!hostname.isEmpty() && !isRepeated) {
        hostnames.add(hostname);
      }
    }
    return new ClientIdentifiers(
        binding.client(),
        binding.hardwareAddress(),
        binding.relayData(),
        binding.remoteIds(),
        hostnames);
  }

  /** Returns true if both were made from the same stored values of one client. */
  public boolean hasSameValues(ClientIdentifiers other) {
    return hardwareAddress.equals(other.hardwareAddress)
        && relayData.equals(other.relayData)
        && BindingRecord.areSameIds(remoteIds, other.remoteIds)
        && BindingRecord.areSameIds(hostnames, other.hostnames);
  }

  public Duid client() {
    return client;
  }

  public boolean hasRelayData() {
    return !relayData.isEmpty();
  }

  public List<RemoteId> remoteIds() {
    return remoteIds;
  }

  List<String> hostnames() {
    return hostnames;
  }

  /** Returns the relays, starting with the one nearest to the server. */
  public List<RelayHop> hops() {
    if (hops == null) {
      hops = RelayData.hopsOf(relayData.toArray(), relayData.size());
    }
    return hops;
  }

  /** Returns the data of a relay option, starting with the relay nearest to the client. */
  public List<Bytes> relayOptions(int code) {
    List<RelayHop> relays = hops();
    List<Bytes> values = new ArrayList<>(0);
    for (int i = relays.size() - 1; i >= 0; i--) {
      List<DhcpOption> options = relays.get(i).options();
      for (int j = 0; j < options.size(); j++) { // an iterator is slow without the C2 compiler
        if (options.get(j).code() == code) {
          values.add(options.get(j).data());
        }
      }
    }
    return values;
  }

  /** Returns the client's known hardware addresses, the most reliable first. */
  public List<Bytes> hardwareAddresses() {
    return HardwareAddresses.of(client.octets(), hops()).ranked(hardwareAddress);
  }

  /** Returns the MAC address of the client's cable modem, if it has one. */
  public Optional<Bytes> modemAddress() {
    return CableModem.address(hops());
  }
}
