package bindery.store.apply.lease;

import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.row.BindingKey;
import bindery.store.row.DecodedExchange;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseRow;
import bindery.store.row.Tombstone;
import bindery.store.source.FeederRecord;
import java.util.SortedSet;

/**
 * Decides which of its newest updates a guest may apply. A guest may be a spare that serves the
 * clients, or a copy that hands out the same prefixes to test clients. So it adds and renews
 * leases, but takes none from another feeder's client.
 */
record GuestRule(
    DecodedExchange exchange, FeederRecord sender, Overlay overlay, ExchangeSizeCheck sizeCheck) {
  // For each length. A prefix with more leases and tombstones inside it is refused.
  private static final int INSIDE_MAX = 1_024;

  boolean admits(LeaseCandidate lease) {
    return switch (lease.update().operation()) {
      case PUT -> admitsPut(lease);
      case END -> lease.existing() != null && admitsEnd(lease, lease.existing());
      case SEEN, UNRECOGNIZED -> false;
    };
  }

  private boolean admitsPut(LeaseCandidate put) {
    // The tombstone that would stop an older grant may have been purged.
    if (exchange.cltt() < sender.time().second() - overlay.retainEndedSeconds()) {
      return false;
    }
    Tombstone end = put.tombstone();
    if ((end != null && !follows(end.feeder(), end.cltt()))
        || !put.rivals().stream().allMatch(stored -> follows(stored.feeder(), stored.cltt()))) {
      return false;
    }
    boolean isRenewal =
        put.existing() != null && put.belongsTo(exchange.client()) && isInUse(put.existing());
    return isRenewal || !overlapsOtherClient(put.update().key());
  }

  // Unlike other feeders, a guest wins no tie, and no old row wins against a CLT in the future.
  private boolean follows(int writer, long cltt) {
    return writer == sender.id()
        || exchange.cltt() > cltt
        || (cltt > sender.serverTime() && GuestTimes.hasJustHappened(exchange, sender));
  }

  private boolean admitsEnd(LeaseCandidate end, LeaseRecord stored) {
    if (stored.feeder() == sender.id()) {
      // The client may have returned to the owner, and the guest's clock may be ahead.
      return end.isReleaseBy(exchange.client()) || !isInUse(stored);
    }
    // A journal can have a new grant with the same CLT after the release.
    return end.isReleaseBy(exchange.client())
        && (exchange.cltt() > stored.cltt()
            || (exchange.cltt() == stored.cltt() && sender.isLastRow(exchange)));
  }

  private boolean overlapsOtherClient(LeaseKey lease) {
    Ipv6Prefix prefix = lease.prefix();
    for (int length : overlay.prefixLengths()) {
      boolean overlaps =
          length <= prefix.length()
              ? isTaken(LeaseKey.ofPrefix(new Ipv6Prefix(prefix.address().masked(length), length)))
              : isAnyTaken(LeaseRange.inside(prefix, LeaseKey.Kind.PREFIX, length));
      if (overlaps) {
        return true;
      }
    }
    return lease.kind() == LeaseKey.Kind.ADDRESS
        ? isTaken(lease)
        : isAnyTaken(LeaseRange.inside(prefix, LeaseKey.Kind.ADDRESS, 128));
  }

  private boolean isAnyTaken(LeaseRange range) {
    SortedSet<LeaseKey> leases = overlay.leasesIn(range, INSIDE_MAX + 1);
    return leases.size() > INSIDE_MAX || leases.stream().anyMatch(this::isTaken);
  }

  /**
   * Returns true if another feeder's client may use the lease, or if that is too costly to check.
   */
  private boolean isTaken(LeaseKey key) {
    LeaseRow row = overlay.lease(key);
    BindingKey bindingKey = row == null ? null : row.binding();
    if (bindingKey == null || bindingKey.client().equals(exchange.client())) {
      return false;
    }
    if (!sizeCheck.hasRoom()) {
      return true;
    }
    LeaseRecord stored = overlay.binding(bindingKey).indexedLease(key);
    return stored.feeder() != sender.id() && isInUse(stored);
  }

  private boolean isInUse(LeaseRecord stored) {
    return overlay.clocks().mayBeInUse(stored, sender.time().second(), overlay.rules());
  }
}
