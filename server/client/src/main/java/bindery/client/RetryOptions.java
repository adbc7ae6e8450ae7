package bindery.client;

import bindery.util.Backoff;
import java.time.Duration;

/**
 * Holds the retry limit and exponential backoff of a {@link Requestor}.
 *
 * @param attempts the number of consecutive rounds without any answer after which the remaining
 *     queries fail, 1..1,000; a round tries each server once
 * @param waitMin the delay after the first such round, 1 ms..1 hour; it doubles after each further
 *     one
 * @param waitMax the maximum delay, at least {@code waitMin} (BULK_LQ_MAX_RETRY, draft-02 6.1)
 */
public record RetryOptions(int attempts, Duration waitMin, Duration waitMax) {
  /** The upper limit of {@code attempts}. */
  public static final int ATTEMPTS_MAX = 1_000;

  /** The upper limit of {@code waitMax}. */
  public static final Duration WAIT_MAX = Duration.ofHours(1);

  /** 3 rounds, with a first delay of 1 s and a maximum of 60 s. */
  public static final RetryOptions DEFAULTS =
      new RetryOptions(3, Duration.ofSeconds(1), Duration.ofSeconds(60));

  // Each delay is up to a quarter longer, so that relays that lost a server do not all reconnect at
  // once.
  private static final double JITTER = 0.25;

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException if a value is out of range
   */
  public RetryOptions {
    if (attempts < 1 || attempts > ATTEMPTS_MAX) {
      throw new IllegalArgumentException(
          "invalid number of attempts: " + attempts + " (expected 1.." + ATTEMPTS_MAX + ")");
    }
    if (waitMin.compareTo(Duration.ofMillis(1)) < 0
        || waitMin.compareTo(waitMax) > 0
        || waitMax.compareTo(WAIT_MAX) > 0) {
      throw new IllegalArgumentException(
          "invalid retry delays: minimum "
              + waitMin
              + ", maximum "
              + waitMax
              + " (expected 1 ms to 1 hour, with the minimum not above the maximum)");
    }
  }

  /** Returns a copy with this number of rounds. */
  public RetryOptions withAttempts(int rounds) {
    return new RetryOptions(rounds, waitMin, waitMax);
  }

  /**
   * Returns the delay after this many rounds without an answer.
   *
   * @param rounds at least 1
   * @param random a random number from 0 up to 1, for jitter
   */
  Duration waitAfter(int rounds, double random) {
    long doubled = Backoff.doubled(waitMin, rounds - 1, waitMax).toMillis();
    long jittered = (long) (doubled * (1 + JITTER * random));
    return Duration.ofMillis(Math.max(1, Math.min(jittered, waitMax.toMillis())));
  }
}
