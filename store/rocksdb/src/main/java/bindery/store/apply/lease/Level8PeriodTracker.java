package bindery.store.apply.lease;

import bindery.store.model.FeederState;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.LeaseRecord;

/**
 * Tracks periods up to level 8, where a backdated renewal overlooks that its exchange has restarted
 * the period, and a backdated grant gets its earliest possible time. These rules are frozen; {@link
 * LeasePeriodTracker} has the current ones.
 */
class Level8PeriodTracker extends LeasePeriodTracker {
  Level8PeriodTracker(Overlay overlay, FeederState feeder, DecodedExchange exchange, long now) {
    super(overlay, feeder, exchange, now);
  }

  @Override
  long startOfBackdatedRenewal(BindingRecord holder, LeaseRecord existing) {
    return history.periodStart(existing);
  }

  @Override
  long assumedGrantTime(long earliest) {
    return earliest;
  }
}
