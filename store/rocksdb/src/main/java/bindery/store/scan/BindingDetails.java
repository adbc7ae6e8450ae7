package bindery.store.scan;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.RemoteId;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ClientIdentifiers;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseSource;
import bindery.store.row.StoredLease;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the fields of a binding that an operator can search for and see.
 *
 * @param hardwareAddress empty if the server reported none
 * @param relayData the data of OPTION_LQ_RELAY_DATA from the last relayed exchange
 * @param leases including expired ones
 */
public record BindingDetails(
    BindingKey key,
    Bytes hardwareAddress,
    Bytes relayData,
    List<Duid> relayIds,
    List<RemoteId> remoteIds,
    List<LeaseDetails> leases) {
  /**
   * Holds one lease of the binding, its last reported subnet id or 0, and the ids of the sources
   * that hold it.
   */
  public record LeaseDetails(StoredLease stored, int iaid, long subnetId, List<Integer> sources) {}

  /** Returns the identifiers, without the host names of the leases. */
  public ClientIdentifiers identifiers() {
    return identifiers(List.of());
  }

  /** Returns the identifiers of one of the leases. */
  public ClientIdentifiers identifiers(StoredLease lease) {
    return identifiers(List.of(lease.description().hostname()));
  }

  private ClientIdentifiers identifiers(List<String> hostnames) {
    return new ClientIdentifiers(key.client(), hardwareAddress, relayData, remoteIds, hostnames);
  }

  static BindingDetails decode(BindingKey key, byte[] row, AnswerClocks clocks) {
    return of(BindingCodec.decode(key, row), clocks);
  }

  static BindingDetails of(BindingRecord stored, AnswerClocks clocks) {
    BindingRecord binding = clocks.toClusterTime(stored);
    List<LeaseDetails> leases = new ArrayList<>(binding.leases().size());
    for (LeaseRecord lease : binding.leases().values()) {
      leases.add(
          new LeaseDetails(
              StoredLease.of(lease),
              lease.iaid(),
              lease.hint().subnet(),
              lease.sources().stream().map(LeaseSource::id).toList()));
    }
    return new BindingDetails(
        binding.key(),
        binding.hardwareAddress(),
        binding.relayData(),
        binding.relayIds(),
        binding.remoteIds(),
        leases);
  }
}
