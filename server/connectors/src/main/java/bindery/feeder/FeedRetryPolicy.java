package bindery.feeder;

import bindery.model.Backoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a feed call times out, how long to back off, and when the stream gives up. Each
 * server is tried once with a minimal delay; then the delay doubles until {@code giveUpAfter}
 * passes without progress. No server gets more than an equal share of that time. Guarded by its
 * stream's lock.
 */
final class FeedRetryPolicy {
  private static final Duration PAUSE_MIN = Duration.ofMillis(50);
  private static final Duration PAUSE_MAX = Duration.ofMillis(1_600);

  private final FeedOptions options;
  private final int serverCount;
  private int consecutiveFailures;
  private String lastError = "";
  private long failingSinceNanos;
  private long awaitingSinceNanos;

  FeedRetryPolicy(FeedOptions options, int serverCount) {
    this.options = options;
    this.serverCount = serverCount;
  }

  void startWaiting(long nowNanos) {
    awaitingSinceNanos = nowNanos;
  }

  void recordProgress() {
    consecutiveFailures = 0;
  }

  /**
   * Returns a timeout message if the awaited response is overdue, otherwise null.
   *
   * @param isOpened whether the server has opened the session
   */
  @Nullable String timeoutMessage(boolean isOpened, long nowNanos) {
    Duration timeout = isOpened ? options.ackTimeout() : options.openTimeout();
    long share = options.giveUpAfter().toNanos() / serverCount;
    long waited = nowNanos - awaitingSinceNanos;
    boolean hasExpired = consecutiveFailures > 0 && isPastDeadline(nowNanos);
    if (waited <= Math.min(timeout.toNanos(), share) && !hasExpired) {
      return null;
    }
    return (isOpened ? "no acknowledgement for " : "no feed session opened within ")
        + TimeUnit.NANOSECONDS.toMillis(waited)
        + " ms"
        // The deadline can end an attempt after a moment, which says nothing about the cause.
        + (hasExpired ? "; earlier error: " + lastError : "");
  }

  /**
   * Records a failure and returns whether to retry.
   *
   * @param wasAwaiting whether a response was pending; the outage then counts from the start of
   *     that wait
   */
  boolean recordFailure(String error, boolean wasAwaiting, long nowNanos) {
    if (consecutiveFailures == 0) {
      failingSinceNanos = wasAwaiting ? awaitingSinceNanos : nowNanos;
    }
    consecutiveFailures++;
    lastError = error;
    return !isPastDeadline(nowNanos);
  }

  /**
   * Returns whether several attempts in a row failed. One failure is normal, because nodes close
   * connections after an hour.
   */
  boolean hasFailedRepeatedly() {
    return consecutiveFailures > 1;
  }

  private boolean isPastDeadline(long nowNanos) {
    return nowNanos - failingSinceNanos > options.giveUpAfter().toNanos();
  }

  long backoffMillis() {
    return Backoff.doubled(PAUSE_MIN, consecutiveFailures / serverCount, PAUSE_MAX).toMillis();
  }
}
