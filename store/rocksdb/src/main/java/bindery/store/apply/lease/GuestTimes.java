package bindery.store.apply.lease;

import bindery.log.v1.Lease.Operation;
import bindery.store.row.DecodedExchange;
import bindery.store.source.FeederRecord;

/**
 * Converts the times of a guest's exchange to its owner's clock, because the rules and the answers
 * read all times of a source by that clock.
 *
 * <p>Only a real-time update is certainly by the guest's clock. Any other row may come from a copy
 * of the owner's lease file. It gets the earlier of its two possible times, so that it outranks
 * nothing by mistake. Times are seconds since 2000.
 */
final class GuestTimes {
  private GuestTimes() {}

  /** Returns the exchange itself unless its sender is a guest that reports its clock. */
  static DecodedExchange toOwnerClock(DecodedExchange exchange, FeederRecord sender) {
    if (!sender.hosts().hasGuestClock()) {
      return exchange;
    }
    long ahead = sender.hosts().guestClockAhead();
    if (!isRealTime(exchange, sender)) {
      return exchange.withTimes(
          time -> time - Math.max(0, ahead), exchange.cltt() - Math.max(0, ahead));
    }
    long now = sender.serverTime();
    // An end has the CLT of its grant, which either server may have made, and must not lose to it.
    boolean isEnd =
        exchange.leases().stream().noneMatch(lease -> lease.operation() == Operation.PUT);
    long cltt = exchange.cltt() - (isEnd ? Math.min(0, ahead) : ahead);
    return exchange.withTimes(time -> Math.min(now, time - ahead), Math.min(now, cltt));
  }

  /** Returns true if a converted exchange has just happened, and so follows all that is stored. */
  static boolean hasJustHappened(DecodedExchange converted, FeederRecord guest) {
    return guest.hosts().hasGuestClock()
        && isRealTime(converted, guest)
        && guest.isFresh(converted.cltt());
  }

  /** Returns false for the rows of a resync. */
  static boolean isRealTime(DecodedExchange exchange, FeederRecord guest) {
    return !exchange.copy() && !guest.isReplaying();
  }
}
