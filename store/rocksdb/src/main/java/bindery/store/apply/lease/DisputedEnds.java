package bindery.store.apply.lease;

import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.LeaseRecord;
import bindery.store.source.FeederRecord;

/**
 * Marks a lease that stays although one of its source's two hosts has reported its end. Routers
 * keep the lease, because the other host may still serve the client. History must not vouch for it,
 * because the client may have left. The next grant or renewal clears the mark.
 */
record DisputedEnds(DecodedExchange exchange, FeederRecord sender, Overlay overlay) {
  /** Marks the lease of an update that has lost. Call it after the exchange has been applied. */
  void record(LeaseDecision decision) {
    BindingRecord binding = decision.binding();
    if (decision.applies() || binding == null || !decision.candidate().mayEndEarly(exchange)) {
      return;
    }
    LeaseRecord stored = binding.leases().get(decision.update().key());
    if (stored != null
        && !stored.isEndDisputed()
        && stored.isLive(sender.time().second())
        && isCredible(decision.candidate(), stored)) {
      overlay.put(binding, stored.withEndDisputed(true), false);
    }
  }

  // A journal has the ends of earlier leases, and a wipe on a copy ends all leases of the owner.
  private boolean isCredible(LeaseCandidate end, LeaseRecord stored) {
    if (sender.source().hasGuest(stored.feeder())) {
      return sender.isLastRow(exchange);
    }
    return sender.isGuest() && !sender.isReplaying() && end.isReleaseBy(exchange.client());
  }
}
