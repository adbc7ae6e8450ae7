package bindery.feeder;

import bindery.util.Backoff;
import bindery.util.DnsLookup;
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
  private long lookupNanos; // the part of the current wait that the DNS lookup has taken

  FeedRetryPolicy(FeedOptions options, int serverCount) {
    this.options = options;
    this.serverCount = serverCount;
  }

  void startWaiting(long nowNanos) {
    awaitingSinceNanos = nowNanos;
    lookupNanos = 0;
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
    if (!isOverdue(timeout.plusNanos(lookupNanos), nowNanos)) {
      return null;
    }
    return (isOpened ? "no acknowledgement for " : "no feed session opened within ")
        + TimeUnit.NANOSECONDS.toMillis(nowNanos - awaitingSinceNanos)
        + " ms"
        + describeEarlierError(nowNanos);
  }

  /**
   * Replaces {@link #timeoutMessage} while the call waits for a DNS lookup. That time does not
   * count towards the timeout for opening the session. With several servers, a lookup delays a
   * failover no longer than a silent server does. The lookup continues meanwhile.
   */
  @Nullable String lookupTimeoutMessage(long nowNanos) {
    lookupNanos = nowNanos - awaitingSinceNanos;
    return isOverdue(serverCount > 1 ? options.openTimeout() : DnsLookup.TIMEOUT, nowNanos)
        ? DnsLookup.describeTimeout(Duration.ofNanos(lookupNanos)) + describeEarlierError(nowNanos)
        : null;
  }

  private boolean isOverdue(Duration timeout, long nowNanos) {
    long share = options.giveUpAfter().toNanos() / serverCount;
    return nowNanos - awaitingSinceNanos > Math.min(timeout.toNanos(), share)
        || hasExpired(nowNanos);
  }

  private boolean hasExpired(long nowNanos) {
    return consecutiveFailures > 0 && isPastDeadline(nowNanos);
  }

  // The deadline can end an attempt after a moment, which says nothing about the cause.
  private String describeEarlierError(long nowNanos) {
    return hasExpired(nowNanos) ? "; earlier error: " + lastError : "";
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
