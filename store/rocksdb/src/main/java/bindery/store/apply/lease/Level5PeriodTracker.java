package bindery.store.apply.lease;

import bindery.store.model.FeederState;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;

/**
 * Tracks periods up to level 5, where a period ends at the CLT of a release or decline, and
 * otherwise when the end is applied. These rules are frozen; {@link LeasePeriodTracker} has the
 * current ones.
 */
final class Level5PeriodTracker extends Level6PeriodTracker {
  Level5PeriodTracker(Overlay overlay, FeederState feeder, DecodedExchange exchange, long now) {
    super(overlay, feeder, exchange, now);
  }

  @Override
  void end(BindingRecord holder, LeaseRecord existing, LeaseDecision decision) {
    DecodedLease end = decision.update();
    history.endPeriod(
        holder,
        existing,
        end.involvesClient() ? effectiveTime : now,
        cltt,
        reasonForEnd(end, existing));
  }
}
