package bindery.feeder;

import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import java.time.Duration;
import java.time.Instant;

/**
 * Adds the time of their arrival to the ends of leases. Kea's release, deletion and expiry keep the
 * time of the last renewal, so nothing else shows when they happened.
 */
public final class EndTimes {
  /** An end that may have waited longer than this gets no time. */
  public static final Duration DELAY_MAX = Duration.ofSeconds(1);

  private EndTimes() {}

  // Runs for every update, so a stream would be a visible part of a new process's CPU time.
  public static boolean hasEnd(Exchange exchange) {
    for (LeaseUpdate lease : exchange.getLeasesList()) {
      if (isEnd(lease)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isEnd(LeaseUpdate lease) {
    return lease.getOperation() == LeaseUpdate.Operation.END;
  }

  public static Exchange stamp(Exchange exchange, Instant end) {
    Exchange.Builder stamped = exchange.toBuilder();
    for (int i = 0; i < exchange.getLeasesCount(); i++) {
      if (isEnd(exchange.getLeases(i))) {
        stamped.getLeasesBuilder(i).setEndedAt(end.getEpochSecond());
      }
    }
    return stamped.build();
  }
}
