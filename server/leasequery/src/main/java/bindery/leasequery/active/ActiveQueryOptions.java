package bindery.leasequery.active;

import bindery.leasequery.admission.LeasequeryLimits;
import java.time.Duration;

/**
 * Configures whether active leasequery (RFC 7653) is offered, and its limits.
 *
 * @param maxQueries concurrent active queries, 1..100,000; further ones are terminated and can be
 *     retried
 * @param allowsStartTls whether a plain connection may upgrade to TLS (RFC 7653 9.1)
 * @param idleTimeout time without messages after which a heartbeat is sent (ACTIVE_LQ_IDLE_TIMEOUT)
 * @param sendTimeout time after which a requestor that reads nothing is disconnected
 *     (ACTIVE_LQ_SEND_TIMEOUT)
 */
public record ActiveQueryOptions(
    Offer offer,
    int maxQueries,
    boolean allowsStartTls,
    Duration idleTimeout,
    Duration sendTimeout) {
  public enum Offer {
    NONE,
    TLS,
    ANY
  }

  /** Disables both active leasequery and STARTTLS. */
  public static final ActiveQueryOptions OFF = of(Offer.NONE, 1, false);

  public ActiveQueryOptions {
    LeasequeryLimits.checkCount("max-active", maxQueries);
    LeasequeryLimits.checkTimeout("active leasequery idle timeout", idleTimeout);
    LeasequeryLimits.checkTimeout("active leasequery send timeout", sendTimeout);
  }

  /** Creates options with the timeouts of RFC 7653 6.4. */
  public static ActiveQueryOptions of(Offer offer, int maxQueries, boolean allowsStartTls) {
    return new ActiveQueryOptions(
        offer, maxQueries, allowsStartTls, Duration.ofMinutes(1), Duration.ofMinutes(2));
  }

  /** Returns how many subscriptions can exist. Each has one connection and one page of memory. */
  public int maxSubscriptions() {
    return offer == Offer.NONE ? 0 : maxQueries;
  }

  public boolean isOffered(boolean isTls) {
    return offer == Offer.ANY || (offer == Offer.TLS && isTls);
  }
}
