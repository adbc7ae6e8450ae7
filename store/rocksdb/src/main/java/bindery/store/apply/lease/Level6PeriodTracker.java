package bindery.store.apply.lease;

import bindery.log.v1.LeasePeriod.Reason;
import bindery.store.model.FeederState;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;

/**
 * Tracks periods up to level 6, where leases expire by cluster time, a new MAC address or host name
 * starts no period, a client's first line counts as a move, and an assumed end reason is recorded
 * as a fact. These rules are frozen; {@link LeasePeriodTracker} has the current ones.
 */
class Level6PeriodTracker extends Level7PeriodTracker {
  Level6PeriodTracker(Overlay overlay, FeederState feeder, DecodedExchange exchange, long now) {
    super(overlay, feeder, exchange, now);
  }

  @Override
  long expiry(LeaseRecord lease) {
    return lease.validEnd();
  }

  @Override
  Reason reasonForLeaving(BindingRecord holder, BindingKey target) {
    return holder.client().equals(target.client()) ? Reason.MOVED : Reason.REASSIGNED;
  }

  @Override
  boolean changesDetails(
      BindingRecord holder, LeaseRecord existing, BindingKey target, LeaseRecord lease) {
    return false;
  }

  @Override
  boolean changesDetails(BindingRecord holder, BindingRecord target) {
    return false;
  }

  @Override
  Reason reasonForEnd(DecodedLease end, LeaseRecord existing) {
    return reportedReason(end);
  }
}
