package bindery.leasequery.admission;

import java.time.Duration;

/**
 * Limits the number and the waiting time of connections beyond {@link
 * LeasequeryLimits#maxConnections}.
 *
 * @param maxWaiting how many may be open, 0..100,000; with 0 they are closed at once
 * @param maxWait how long a query waits for a slot before it gets QueryTerminated; 10 ms or more
 * @param idleGrace how long an idle connection is safe from eviction, counted from the end of its
 *     handshake or of its last answer; 10 ms or more
 */
public record WaitLimits(int maxWaiting, Duration maxWait, Duration idleGrace) {
  /** Long enough for two TCP retransmissions of a query, after 1 s and after 3 s. */
  public static final Duration IDLE_GRACE = Duration.ofSeconds(5);

  /** No connection waits. */
  public static final WaitLimits NONE = new WaitLimits(0, Duration.ofSeconds(8), IDLE_GRACE);

  private static final int ADDRESS_SHARE = 4;
  private static final int RESERVED_SHARE = 16;

  public WaitLimits {
    LeasequeryLimits.checkRange("max-waiting", maxWaiting, 0, LeasequeryLimits.COUNT_MAX);
    LeasequeryLimits.checkTimeout("max-wait", maxWait);
    LeasequeryLimits.checkTimeout("idle grace period", idleGrace);
  }

  /** Returns how many connections one address may have open beyond its own slots. */
  int maxWaitingPerAddress() {
    return maxWaiting / ADDRESS_SHARE;
  }

  /** Returns how many of the last open connections are reserved for requestors that have few. */
  public int reserved() {
    return 1 + maxWaiting / RESERVED_SHARE;
  }
}
