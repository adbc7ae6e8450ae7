package bindery.store.row;

import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Holds an immutable copy of a binding's identifiers and leases at one point in time.
 *
 * @param relayIds from the newest relayed exchange
 * @param remoteIds from the same exchange
 * @param hardwareAddress empty if the server reported none
 * @param storedLeases all leases, including expired ones
 */
public record BindingState(
    Set<Duid> relayIds,
    Set<RemoteId> remoteIds,
    Bytes hardwareAddress,
    List<StoredLease> storedLeases) {
  public BindingState {
    relayIds = Set.copyOf(relayIds);
    remoteIds = Set.copyOf(remoteIds);
    storedLeases = List.copyOf(storedLeases);
  }

  public BindingState(
      List<Duid> relayIds,
      List<RemoteId> remoteIds,
      Bytes hardwareAddress,
      List<StoredLease> storedLeases) {
    this(
        IdCollections.toSet(relayIds),
        IdCollections.toSet(remoteIds),
        hardwareAddress,
        storedLeases);
  }

  /** Returns an immutable list, which the constructor does not copy again. */
  public static List<StoredLease> toStoredLeases(Collection<LeaseRecord> leases) {
    StoredLease[] storedLeases = new StoredLease[leases.size()];
    int count = 0;
    for (LeaseRecord lease : leases) {
      storedLeases[count++] = StoredLease.of(lease);
    }
    return List.of(storedLeases);
  }

  /** Returns the first lease expiry after the given time, or else {@link Long#MAX_VALUE}. */
  public long nextEnd(long after) {
    long next = Long.MAX_VALUE;
    for (StoredLease lease : storedLeases) {
      next = lease.validEnd() > after ? Math.min(next, lease.validEnd()) : next;
    }
    return next;
  }

  /** Computes the addresses and prefixes on each call, since most changes have no subscriber. */
  public Set<LeaseKey> leaseKeys() {
    Set<LeaseKey> keys = new LinkedHashSet<>();
    storedLeases.forEach(lease -> keys.add(lease.key()));
    return keys;
  }
}
