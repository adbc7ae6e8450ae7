package bindery.store.row;

import bindery.model.LeaseKey;

/**
 * Holds the immutable details of one lease that subscribers need. Times are seconds since 2000;
 * {@link Long#MAX_VALUE} means never.
 *
 * @param preferredEnd not after {@code validEnd}
 * @param validEnd the lease is live before this time
 * @param cltt the time of the client's last exchange about it
 */
public record StoredLease(
    LeaseKey key, long preferredEnd, long validEnd, long cltt, LeaseDescription description) {
  public static StoredLease of(LeaseRecord lease) {
    return new StoredLease(
        lease.key(), lease.preferredEnd(), lease.validEnd(), lease.cltt(), lease.description());
  }
}
