package bindery.leasequery;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Tracks the frame, idle and wait timeouts of one connection. Confined to the connection's event
 * loop; times are from the monotonic clock.
 */
final class ConnectionDeadlines {
  private static final long TICK_MILLIS_MIN = 5;
  private static final long TICK_MILLIS_MAX = 1_000;

  private final LongSupplier nanos;
  // When the wait for the rest of a frame began; 0 if no frame is awaited.
  private long frameStartNanos;
  private long idleStartNanos;
  private long waitStartNanos;

  ConnectionDeadlines(LongSupplier nanos) {
    this.nanos = nanos;
    idleStartNanos = nanos.getAsLong();
    waitStartNanos = idleStartNanos;
  }

  /** Returns how often to check the timeouts: a fraction of the shortest one. */
  static long tickMillis(Duration dataTimeout, LeasequeryLimits limits) {
    long shortest =
        Math.min(
            Math.min(dataTimeout.toMillis(), limits.idleTimeout().toMillis()),
            Math.min(limits.maxAnswerTime().toMillis(), limits.waiting().maxWait().toMillis()));
    return Math.max(TICK_MILLIS_MIN, Math.min(TICK_MILLIS_MAX, shortest / 8));
  }

  /** Starts the frame timer, unless it is already running. */
  void startFrameTimer() {
    if (frameStartNanos == 0) {
      frameStartNanos = nanos.getAsLong();
    }
  }

  /** Stops the frame timer, because the frame is complete or the server has paused reading. */
  void stopFrameTimer() {
    frameStartNanos = 0;
  }

  void restartIdleTimer() {
    idleStartNanos = nanos.getAsLong();
  }

  /** Restarts the wait for an answer: a first query has arrived, or an answer has ended. */
  void restartWaitTimer() {
    waitStartNanos = nanos.getAsLong();
  }

  boolean isWaitOverdue(long now, Duration maxWait) {
    return now - waitStartNanos > maxWait.toNanos();
  }

  /** Returns true if an incomplete frame has exceeded the timeout (S-06). */
  boolean isFrameOverdue(long now, Duration dataTimeout) {
    return frameStartNanos != 0 && now - frameStartNanos > dataTimeout.toNanos();
  }

  /** Returns true if the connection has been idle for longer than the timeout (S-10, T-23). */
  boolean isIdleOverdue(long now, Duration idleTimeout) {
    return frameStartNanos == 0 && now - idleStartNanos > idleTimeout.toNanos();
  }
}
