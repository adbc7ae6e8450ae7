package bindery.store.apply.lease;

import bindery.log.v1.Lease.Operation;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.store.history.RecordedReleases;
import bindery.store.model.FeederState;
import bindery.store.row.BindingRecord;
import bindery.store.row.DecodedExchange;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import bindery.store.source.FeederRecord;
import java.util.Objects;

/**
 * Decides when a server's older version must not replace the stored state, from level 10 on. A
 * lease is a promise to a client, and a server that may never have seen a grant cannot take it
 * back.
 *
 * <p>That holds for a lease on hold, for one from before a takeover, and for what a guest wrote. It
 * does not hold for a grant in the future, whose time proves nothing. Times are seconds since 2000.
 */
record UnseenStateRule(DecodedExchange exchange, FeederRecord sender, Overlay overlay) {
  private static final long CLOCK_ERROR_SECONDS = 2;

  /** Returns true if the update is older than a stored state that its server may not know. */
  boolean protects(LeaseCandidate lease) {
    if (!overlay.rules().protectsUnseenGrants() || lease.update().operation() == Operation.SEEN) {
      return false;
    }
    Tombstone end = lease.tombstone();
    if (end != null && lease.isPut() && isFromGuest(end) && !isInFuture(end.cltt())) {
      boolean isSameGrant =
          exchange.cltt() == end.cltt() && Objects.equals(end.client(), exchange.client());
      if (exchange.cltt() < end.cltt() || isSameGrant) {
        return true;
      }
    }
    if (end != null && undoesRelease(lease, end)) {
      return true;
    }
    for (LeaseRecord stored : lease.rivals()) {
      if (isOlder(lease, stored)
          && (isFromGuest(stored) || (isOnHold(stored) && !restoresLostGrant(lease)))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Marks a protected lease whose server has the same client's live grant, so that an approved
   * sweep keeps it. Call it after the exchange has been applied.
   */
  void recordOlderVersion(LeaseDecision lost) {
    BindingRecord binding = lost.binding();
    LeaseRecord stored = binding == null ? null : binding.leases().get(lost.update().key());
    if (overlay.rules().sparesOlderVersions()
        && lost.isOlderThanUnseen()
        && binding != null
        && stored != null
        && isOnHold(stored)) {
      // A later row of a journal can end the older version.
      boolean isStillGranted =
          lost.candidate().belongsTo(exchange.client()) && isLiveGrant(lost.candidate());
      if (isStillGranted != stored.isOlderAtServer()) {
        overlay.put(binding, stored.withOlderAtServer(isStillGranted), false);
      }
    }
  }

  private boolean isLiveGrant(LeaseCandidate lease) {
    return lease.isPut()
        && DhcpTime.end(lease.update().granted(), lease.update().valid()) > sender.serverTime();
  }

  /**
   * Returns true for the end of an earlier grant, as when a server has returned to a snapshot. A
   * resync follows the server, whose clock may have been set back between the rows.
   */
  boolean endsOlderGrant(LeaseCandidate lease) {
    return overlay.rules().protectsUnseenGrants()
        && !sender.isResyncing()
        && lease.update().operation() == Operation.END
        && lease.existing() != null
        && isOlder(lease, lease.existing());
  }

  /** Returns true if the update would end a guest's lease, which this server need not have. */
  boolean endsGuestLease(LeaseCandidate lease) {
    return !lease.isPut() && lease.existing() != null && isFromGuest(lease.existing());
  }

  private boolean isOlder(LeaseCandidate lease, LeaseRecord stored) {
    return (lease.isPut() ? lease.update().granted() : exchange.cltt()) < stored.granted()
        && (!isInFuture(stored.granted()) || isFromFasterHost(lease, stored))
        && overlay.clocks().mayBeInUse(stored, sender.time().second(), overlay.rules())
        // Kea reports a release with the CLT of the last grant that it knows.
        && !(lease.isReleaseBy(exchange.client()) && lease.update().endedAt() > stored.granted());
  }

  // The former owner's last grants are in the future only because its clock was ahead. The new
  // owner's old rows and their expiry must not end them, but a client's own exchange may.
  private boolean isFromFasterHost(LeaseCandidate lease, LeaseRecord stored) {
    return sender.hosts().followsFasterHost()
        && !sender.isFresh(exchange.cltt())
        && !lease.isReleaseBy(exchange.client())
        && isOnHold(stored);
  }

  // A new owner's clock may be behind, and that must not let its old file win. Its new grants must.
  private boolean isInFuture(long stored) {
    long serverTime = sender.serverTime();
    long now =
        sender.isFresh(exchange.cltt()) ? serverTime : Math.max(serverTime, sender.time().second());
    return stored > now + CLOCK_ERROR_SECONDS;
  }

  /**
   * Returns true for a live grant to another client that has not released it. The stored lease may
   * then be from a copy or an import that never saw this grant, or deleted it.
   */
  private boolean restoresLostGrant(LeaseCandidate put) {
    Duid client = exchange.client();
    long earliestEnd = exchange.cltt() - Math.max(0, sender.serverTime() - sender.time().second());
    return isLiveGrant(put)
        && client != null
        && !put.belongsTo(client)
        && !RecordedReleases.mayInclude(overlay.reader(), put.update().key(), client, earliestEnd);
  }

  // Only a later exchange with the client can undo its own Release. A single server is followed
  // even then, because an administrator may have added the lease again.
  private boolean undoesRelease(LeaseCandidate put, Tombstone end) {
    Duid client = exchange.client();
    return overlay.rules().protectsUnseenReleases()
        && sender.hosts().isTakingOver()
        && put.isPut()
        && client != null
        && client.equals(end.client())
        && exchange.cltt() <= end.cltt()
        && end.end() > end.cltt() + CLOCK_ERROR_SECONDS
        && !sender.isFresh(exchange.cltt())
        && RecordedReleases.mayInclude(
            overlay.reader(), put.update().key(), client, Math.min(exchange.cltt(), end.end()));
  }

  // A new owner has seen what it wrote as a guest, although the converted times may look later.
  // The earlier rows of its journal are still older.
  private boolean isOnHold(LeaseRecord stored) {
    int source = sender.source().id();
    return overlay.holds().isOnHold(source, stored)
        || (overlay.holds().precedesTakeover(sender, stored)
            && !(sender.hosts().wasSlowGuest(stored.feeder()) && sender.isLastRow(exchange)));
  }

  /**
   * Returns true if a following feeder's grant replaces what a guest wrote, although it is not
   * newer. Either the guest has only repeated this grant, or the grant was still on its way, and
   * the guest would otherwise have been refused.
   */
  boolean ownerComesFirst(LeaseCandidate lease, UpdateOrder order) {
    if (!lease.isPut()
        || !sender.followsServer()
        || DhcpTime.end(lease.update().granted(), lease.update().valid()) <= order.slowerNow()) {
      return false;
    }
    FeederState state = order.origin().state();
    boolean isUnconfirmed = exchange.cltt() - state.clockAhead() >= state.coveredUntil();
    if (lease.existing() != null) {
      return isFromGuest(lease.existing())
          && (lease.belongsTo(exchange.client())
              ? exchange.cltt() == lease.existing().cltt()
              : isUnconfirmed);
    }
    Tombstone end = lease.tombstone();
    boolean undoesEnd =
        end != null
            && isFromGuest(end)
            && (exchange.cltt() == end.cltt() || !Objects.equals(end.client(), exchange.client()));
    return isUnconfirmed
        && (order.beatsSameLease(lease, exchange.client())
            ? !order.beatsOtherLengths(lease)
            : undoesEnd)
        && (order.beatsOtherLengths(lease) || lease.rivals().stream().allMatch(this::isFromGuest));
  }

  private boolean isFromGuest(LeaseRecord lease) {
    return sender.source().hasGuest(lease.feeder());
  }

  private boolean isFromGuest(Tombstone end) {
    return end.omittedBy() == null && sender.source().hasGuest(end.feeder());
  }
}
