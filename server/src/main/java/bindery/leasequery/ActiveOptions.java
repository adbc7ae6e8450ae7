package bindery.leasequery;

import java.time.Duration;

/**
 * Whether active leasequery is offered (RFC 7653), and what bounds it.
 *
 * @param offer on which connections
 * @param maxQueries answered at once, 1..100,000; over it a query is told to come again later
 * @param takesStartTls whether a connection without TLS may go over to it (RFC 7653 9.1)
 * @param idleTimeout after which a requestor that there is nothing to tell gets a sign of life
 *     (ACTIVE_LQ_IDLE_TIMEOUT)
 * @param sendTimeout after which one that takes nothing is dropped (ACTIVE_LQ_SEND_TIMEOUT)
 */
public record ActiveOptions(
    Offer offer,
    int maxQueries,
    boolean takesStartTls,
    Duration idleTimeout,
    Duration sendTimeout) {
  /** Where active leasequery is offered. */
  public enum Offer {
    /** Nowhere. */
    NONE,
    /** To who asks over TLS. */
    TLS,
    /** To everybody who may ask. */
    ANY
  }

  /** Not offered, nor TLS to who asks for it. */
  public static final ActiveOptions OFF = of(Offer.NONE, 1, false);

  /** Checks the ranges. */
  public ActiveOptions {
    LeasequeryLimits.checkCount("max-active", maxQueries);
    LeasequeryLimits.checkTimeout("active idle time-out", idleTimeout);
    LeasequeryLimits.checkTimeout("active send time-out", sendTimeout);
  }

  /** With the time-outs of RFC 7653 6.4. */
  public static ActiveOptions of(Offer offer, int maxQueries, boolean takesStartTls) {
    return new ActiveOptions(
        offer, maxQueries, takesStartTls, Duration.ofMinutes(1), Duration.ofMinutes(2));
  }

  /** Returns how many subscriptions can exist. Each has one connection and one page of memory. */
  public int maxSubscriptions() {
    return offer == Offer.NONE ? 0 : maxQueries;
  }

  /** Whether it is offered on a connection. */
  boolean isOffered(boolean isSecure) {
    return offer == Offer.ANY || (offer == Offer.TLS && isSecure);
  }
}
