package bindery.store.apply.lease;

import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.model.Guests;
import bindery.store.row.BindingKey;
import bindery.store.row.DecodedExchange;
import bindery.store.row.LeaseRecord;
import bindery.store.source.FeederRecord;
import org.jspecify.annotations.Nullable;

/**
 * Records what one exchange shows about which host serves the clients; see {@link Guests}. An
 * update that repeats a stored lease shows no served client. Call it before the exchange changes a
 * row.
 */
record TakeoverEvidence(
    DecodedExchange exchange, FeederRecord sender, Overlay overlay, ExchangeSizeCheck sizeCheck) {
  void record(LeaseDecision decision) {
    LeaseCandidate lease = decision.candidate();
    recordReplacedGuest(lease);
    if (sender.isGuest()) {
      recordGuest(decision);
    } else if (sender.followsServer() && decision.applies() && lease.isPut()) {
      LeaseRecord stored = lease.existing();
      if (stored == null || stored.cltt() != exchange.cltt() || decision.verdict().overrules()) {
        sender.hosts().countGrant(exchange.cltt(), decision.link());
      }
      boolean isRenewal =
          stored != null && lease.belongsTo(exchange.client()) && stored.isLive(exchange.cltt());
      if (!isRenewal
          && lease.update().key().kind() == LeaseKey.Kind.PREFIX
          && sender.source().hasGuests()) {
        overlay.addGrantBesideGuest(lease.update().key());
      }
    }
  }

  // A client that returns to the owner shows nothing about the guest's other clients.
  private void recordReplacedGuest(LeaseCandidate lease) {
    LeaseRecord stored = lease.existing();
    Duid client = exchange.client();
    if (overlay.rules().tracksHosts()
        && stored != null
        && client != null
        && stored.feeder() != sender.id()
        && lease.isPut()
        && lease.belongsTo(client)
        && (sender.isGuest()
            ? exchange.cltt() >= stored.cltt()
            : sender.followsServer() && exchange.cltt() == stored.cltt())) {
      sender.hosts().replaceGuest(stored.feeder(), client);
    }
  }

  private void recordGuest(LeaseDecision decision) {
    Duid client = exchange.client();
    LeaseRecord earlier = client == null ? null : earlierLease(decision, client);
    if (client != null && earlier != null) {
      sender.hosts().serveAsGuest(client, earlier.feeder(), exchange.copy());
    }
    LeaseRecord stored = decision.existing();
    if (decision.applies()
        && !GuestTimes.isRealTime(exchange, sender)
        && (stored == null || exchange.cltt() > stored.cltt())) {
      sender.hosts().catchUpAsGuest(exchange.cltt());
    }
    if (!overlay.rules().disputesEachLease()
        && !decision.applies()
        && stored != null
        && stored.isLive(sender.time().second())
        && isChange(decision.candidate(), stored)) {
      sender.hosts().refuseAsGuest();
    }
  }

  // An end has the CLT of the last grant that its server knows, so a real-time one can be older.
  private boolean isChange(LeaseCandidate lease, LeaseRecord stored) {
    if (lease.update().operation() == Lease.Operation.END) {
      return exchange.cltt() >= stored.cltt()
          || (lease.mayEndEarly(exchange) && !sender.isReplaying());
    }
    return lease.isPut() && exchange.cltt() > stored.cltt();
  }

  /**
   * Returns a lease that the client had before this grant or release; null for any other update.
   */
  private @Nullable LeaseRecord earlierLease(LeaseDecision decision, Duid client) {
    LeaseCandidate lease = decision.candidate();
    if (!lease.isPut()) {
      return decision.applies() && lease.isReleaseBy(client) ? lease.existing() : null;
    }
    if (lease.existing() != null && lease.belongsTo(client)) {
      return exchange.cltt() > lease.existing().cltt() ? lease.existing() : null;
    }
    if (!sizeCheck.hasRoom()) {
      return null;
    }
    // A spare without the leases gives each client another prefix, which may even be refused.
    return overlay.binding(new BindingKey(decision.link(), client)).leases().values().stream()
        .filter(other -> other.hasSource(sender.source().id()) && other.cltt() < exchange.cltt())
        .filter(other -> !sender.source().hasGuest(other.feeder()))
        .findFirst()
        .orElse(null);
  }
}
