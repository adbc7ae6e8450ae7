package bindery.feed;

import bindery.v1.Exchange;
import bindery.v1.FeederConnection;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import java.util.concurrent.TimeUnit;

/**
 * Summarizes the grants of one feeder session, so that another feeder can check whether this one's
 * server still serves clients. Not thread-safe.
 */
final class GrantCounter {
  // An administrator can write a lease with any time. One far ahead would hide all later grants.
  private static final long AHEAD_SECONDS_MAX = 60;

  private long observedSince;
  private long count;
  private long newestCltt;
  private boolean hasBegunSync;
  private long clockSeconds; // the server's clock at clockNanos; 0 if unknown
  private long clockNanos;

  /** Begins a session that was opened at this time, in seconds since 1970. */
  GrantCounter(long openedSeconds) {
    observedSince = openedSeconds;
  }

  /** Notes the server's clock in a batch, which is 0 if the feeder does not know it. */
  void observeClock(long sourceClockMillis, long nowNanos) {
    if (sourceClockMillis != 0) {
      clockSeconds = sourceClockMillis / 1_000;
      clockNanos = nowNanos;
    }
  }

  void observe(Item item, long nowNanos) {
    if (item.hasBeginSync()) {
      hasBegunSync = true;
    } else if (item.hasEndSync() && hasBegunSync && !item.getEndSync().getIncomplete()) {
      observedSince = 0;
    } else if (isGrant(item.getExchange())) {
      count++;
      long cltt = item.getExchange().getCltt();
      long serverNow = clockSeconds + TimeUnit.NANOSECONDS.toSeconds(nowNanos - clockNanos);
      if (clockSeconds == 0 || cltt <= serverNow + AHEAD_SECONDS_MAX) {
        newestCltt = Math.max(newestCltt, cltt);
      }
    }
  }

  private static boolean isGrant(Exchange exchange) {
    for (int i = 0; i < exchange.getLeasesCount(); i++) {
      if (exchange.getLeases(i).getOperation() == LeaseUpdate.Operation.PUT) {
        return true;
      }
    }
    return false;
  }

  FeederConnection.Builder describe() {
    return FeederConnection.newBuilder()
        .setGrantCount(count)
        .setNewestCltt(newestCltt)
        .setGrantsObservedSince(observedSince);
  }
}
