package bindery.feeder;

import bindery.model.DhcpTime;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.RejectReason;

/**
 * Builds the marker item that lets a resync complete although one client exceeds the cluster's size
 * limits for a binding.
 *
 * <p>A rejected exchange marks none of its leases, so the end of the resync would remove those that
 * the cluster already has. The feeder therefore sends a {@link #marker} in its place.
 */
public final class OversizedClientMarker {
  private OversizedClientMarker() {}

  /** Returns whether the item was rejected because its client has too many or too large leases. */
  public static boolean isLimitExceeded(ItemResult result) {
    return result.getReason() == RejectReason.TOO_MANY_LEASES
        || result.getReason() == RejectReason.TOO_LARGE;
  }

  /**
   * Returns an item that marks the stored leases of the exchange and changes nothing else: a SEEN
   * with the oldest possible CLT. If it is rejected too, the resync is incomplete.
   */
  public static Item marker(Exchange rejected) {
    Exchange.Builder seen =
        Exchange.newBuilder().setClient(rejected.getClient()).setCltt(DhcpTime.EPOCH_UNIX_SECONDS);
    rejected
        .getLeasesList()
        .forEach(lease -> seen.addLeases(lease.toBuilder().setOperation(Operation.SEEN)));
    return Item.newBuilder().setExchange(seen).build();
  }
}
