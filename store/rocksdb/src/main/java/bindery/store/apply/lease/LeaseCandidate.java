package bindery.store.apply.lease;

import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.Lease.Operation;
import bindery.model.Duid;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pairs one lease update with the stored state that it competes with.
 *
 * @param binding the binding that has {@code existing}; both are null if the lease is not stored
 * @param otherLengths the source's prefixes with the same address, which a put of a new prefix
 *     replaces
 */
record LeaseCandidate(
    DecodedLease update,
    @Nullable BindingRecord binding,
    @Nullable LeaseRecord existing,
    @Nullable Tombstone tombstone,
    List<OtherLength> otherLengths) {
  record OtherLength(BindingRecord binding, LeaseRecord lease) {}

  LeaseCandidate withOtherLengths(List<OtherLength> found) {
    return new LeaseCandidate(update, binding, existing, tombstone, found);
  }

  boolean isPut() {
    return update.operation() == Operation.PUT;
  }

  boolean isEnd() {
    return update.operation() == Operation.END;
  }

  boolean belongsTo(@Nullable Duid client) {
    return binding != null && binding.client().equals(client);
  }

  /** Returns true if this client holds the lease, and has certainly released or declined it. */
  boolean isReleaseBy(@Nullable Duid client) {
    return update.operation() == Operation.END
        && update.involvesClient()
        && !update.isReasonAssumed()
        && belongsTo(client);
  }

  /** Returns true if the update ends the holder's lease for another reason than its expiry. */
  boolean mayEndEarly(DecodedExchange exchange) {
    return update.operation() == Operation.END
        && update.reason() != EndReason.EXPIRED
        && !exchange.copy()
        && (exchange.client() == null || belongsTo(exchange.client()));
  }

  /** Returns the stored leases that a put would replace. */
  List<LeaseRecord> rivals() {
    return existing != null
        ? List.of(existing)
        : otherLengths.isEmpty()
            ? List.of()
            : otherLengths.stream().map(OtherLength::lease).toList();
  }
}
