package bindery.store.apply.lease;

import bindery.store.model.FeederState;
import bindery.store.row.DecodedExchange;

/**
 * Tracks periods up to level 7, which has no corrections, and does not record a grant that lost to
 * another source's client. These rules are frozen; {@link LeasePeriodTracker} has the current ones.
 */
class Level7PeriodTracker extends Level8PeriodTracker {
  Level7PeriodTracker(Overlay overlay, FeederState feeder, DecodedExchange exchange, long now) {
    super(overlay, feeder, exchange, now);
  }

  @Override
  boolean hasCorrection() {
    return false;
  }

  @Override
  void recordContradiction(LeaseDecision lost, int source) {}
}
