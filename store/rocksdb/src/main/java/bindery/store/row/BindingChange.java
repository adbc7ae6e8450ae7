package bindery.store.row;

import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import java.util.HashSet;
import java.util.Set;

/**
 * Describes one binding before and after a log entry changed it, so that the affected subscribers
 * can be found. Immutable. Times are seconds since 2000.
 *
 * @param before empty if the binding is new
 * @param after empty if the binding was deleted
 * @param cltt the client's last exchange, including one that ended a lease
 * @param lastChange cluster time of the last change that is visible to requestors
 */
public record BindingChange(
    BindingKey key, BindingState before, BindingState after, long cltt, long lastChange) {
  /** Returns the relay-IDs from before and after the change. */
  public Set<Duid> relayIds() {
    return union(before.relayIds(), after.relayIds());
  }

  /** Returns the remote-IDs from before and after the change. */
  public Set<RemoteId> remoteIds() {
    return union(before.remoteIds(), after.remoteIds());
  }

  /** Returns the leases from before and after the change. */
  public Set<LeaseKey> leases() {
    return union(before.leaseKeys(), after.leaseKeys());
  }

  /** Returns when the next live lease expires, or {@link Long#MAX_VALUE} if none does. */
  public long nextEnd() {
    return after.nextEnd(lastChange);
  }

  /** Returns the leases that ended or moved to another binding. */
  public Set<LeaseKey> removedLeases() {
    Set<LeaseKey> removed = before.leaseKeys();
    removed.removeAll(after.leaseKeys());
    return removed;
  }

  private static <T> Set<T> union(Set<T> one, Set<T> other) {
    if (one.equals(other)) {
      return one;
    }
    Set<T> both = new HashSet<>(one);
    both.addAll(other);
    return both;
  }
}
