package bindery.store.apply.lease;

import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import bindery.store.source.FeederRecord;

/**
 * Marks a lease as disputed if a server and the cluster disagree about its end or its holder.
 * Routers keep the lease, because its client may still use it. History must not vouch for it,
 * because the client may have left. The next grant or renewal clears the mark.
 */
record DisputedEnds(DecodedExchange exchange, FeederRecord sender, Overlay overlay) {
  // Smaller differences between two clocks are not converted.
  private static final long EARLY_SECONDS_MIN = 10;

  /** Marks the lease of an update that has lost. Call it after the exchange has been applied. */
  void record(LeaseDecision decision) {
    BindingRecord binding = decision.binding();
    if (decision.applies() || binding == null) {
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

  private boolean isCredible(LeaseCandidate lost, LeaseRecord stored) {
    if (!overlay.rules().disputesEachLease()) {
      return isCredibleAtLevel10(lost, stored);
    }
    if (lost.isPut()) {
      return sender.isGuest()
          && !lost.belongsTo(exchange.client())
          && exchange.cltt() > stored.cltt();
    }
    // A journal has the ends of earlier leases.
    if (!sender.isLastRow(exchange)) {
      return false;
    }
    boolean endsStoredGrant = lost.belongsTo(exchange.client()) && exchange.cltt() >= stored.cltt();
    if (!lost.mayEndEarly(exchange)) {
      // Kea soon marks a released lease as expired, and a guest's resync has only that last row.
      return sender.isGuest()
          && lost.isEnd()
          && endsStoredGrant
          && stored.isLive(sender.serverTime() + EARLY_SECONDS_MIN);
    }
    // A wipe on a copy ends all leases of the owner, so a deletion counts only where clients are.
    return sender.source().hasGuest(stored.feeder())
        || ((!sender.isReplaying() || (sender.isGuest() && endsStoredGrant))
            && (sender.hosts().mayServeClients() || lost.isReleaseBy(exchange.client())));
  }

  private boolean isCredibleAtLevel10(LeaseCandidate end, LeaseRecord stored) {
    if (!end.mayEndEarly(exchange)) {
      return false;
    }
    if (sender.source().hasGuest(stored.feeder())) {
      return sender.isLastRow(exchange);
    }
    return sender.isGuest() && !sender.isReplaying() && end.isReleaseBy(exchange.client());
  }

  /**
   * Returns true if a winning put is disputed from the start. It undoes a reported end, or another
   * host's grant to another client, without a later exchange with its own client.
   */
  boolean isDisputedGrant(LeaseDecision put) {
    if (!overlay.rules().disputesEachLease()) {
      return false;
    }
    LeaseRecord stored = put.existing();
    if (stored != null && put.candidate().belongsTo(exchange.client())) {
      return stored.isEndDisputed() && exchange.cltt() <= stored.cltt();
    }
    Tombstone end = put.tombstone();
    return (put.verdict() == Verdict.CURRENT_STATE || put.verdict() == Verdict.CORRECTION)
        && (stored != null
            ? overlay.holds().isOnHold(sender.source().id(), stored)
                || sender.hosts().isTakingOver()
            : end != null && end.omittedBy() == null);
  }
}
