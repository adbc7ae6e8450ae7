package bindery.kea.check;

import java.time.Duration;
import java.util.OptionalLong;

/**
 * Detects that Kea counts new grants while nothing reaches the feeder, whatever the cause. It does
 * not compare numbers, because updates also include renewals and a partner's leases. Not
 * thread-safe.
 */
final class MissedGrantDetector {
  /** Longer than Kea's timeout for one update. */
  static final Duration DELAY_MAX = Duration.ofSeconds(15);

  private String lastToken = "";
  private long lastGrants = Long.MAX_VALUE;
  private OptionalLong waitingSinceNanos = OptionalLong.empty();

  /**
   * Takes a sample, and returns whether grants are overdue.
   *
   * @param token from {@link FeederChecks#activityToken}, read before the counter
   * @param grants Kea's counter, which a restart resets; empty if Kea does not respond
   */
  boolean update(String token, OptionalLong grants, long nowNanos) {
    if (!token.equals(lastToken)) {
      waitingSinceNanos = OptionalLong.empty();
    } else if (grants.orElse(0) > lastGrants && waitingSinceNanos.isEmpty()) {
      waitingSinceNanos = OptionalLong.of(nowNanos);
    }
    lastToken = token;
    lastGrants = grants.orElse(Long.MAX_VALUE);
    return isOverdue(token, nowNanos);
  }

  /** Returns whether grants are overdue, without a new sample of the counter. */
  boolean isOverdue(String token, long nowNanos) {
    return token.equals(lastToken)
        && nowNanos - waitingSinceNanos.orElse(nowNanos) >= DELAY_MAX.toNanos();
  }
}
