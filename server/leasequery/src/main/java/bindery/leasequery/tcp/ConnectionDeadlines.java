package bindery.leasequery.tcp;

import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.RequestorRule;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.RequestorAddress;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the timeouts of one connection, and logs and counts those that expire. Confined to the
 * connection's event loop; times are from the monotonic clock.
 */
final class ConnectionDeadlines {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionDeadlines.class);
  private static final long TICK_MILLIS_MIN = 5;
  private static final long TICK_MILLIS_MAX = 1_000;
  private static final String DATA_TIMEOUT_OPTION =
      "leasequery.data-timeout, or data-timeout of its entry";

  private final RequestorAddress requestor;
  private final ServerContext server;
  private final LongSupplier nanos;

  // When the wait for the rest of a frame began; 0 if no frame is awaited.
  private long frameStartNanos;
  private long idleStartNanos;
  private long waitStartNanos;

  // The requestor must read least-progress bytes in each window.
  private long windowStartNanos;
  private long bytesAtWindowStart;

  ConnectionDeadlines(RequestorAddress requestor, ServerContext server) {
    this.requestor = requestor;
    this.server = server;
    nanos = server.nanos();
    idleStartNanos = nanos.getAsLong();
    waitStartNanos = idleStartNanos;
    windowStartNanos = idleStartNanos;
  }

  /** Returns how often to check the timeouts: a fraction of the shortest one. */
  Duration checkInterval() {
    LeasequeryLimits limits = server.limits();
    long shortest =
        Math.min(
            Math.min(dataTimeout().toMillis(), limits.idleTimeout().toMillis()),
            Math.min(limits.maxAnswerTime().toMillis(), limits.waiting().maxWait().toMillis()));
    return Duration.ofMillis(Math.max(TICK_MILLIS_MIN, Math.min(TICK_MILLIS_MAX, shortest / 8)));
  }

  private Duration dataTimeout() {
    return server
        .admission()
        .rule(requestor.address())
        .flatMap(RequestorRule::dataTimeout)
        .orElse(server.limits().dataTimeout());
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

  boolean isWaitOverdue() {
    return hasPassed(waitStartNanos, server.limits().waiting().maxWait());
  }

  /** Returns true if the connection has been idle for longer than this (S-10, T-23). */
  boolean isIdleFor(Duration timeout) {
    return frameStartNanos == 0 && hasPassed(idleStartNanos, timeout);
  }

  private boolean hasPassed(long startNanos, Duration timeout) {
    return nanos.getAsLong() - startNanos > timeout.toNanos();
  }

  /** Reports a frame that is still incomplete after the timeout, and then returns true (S-06). */
  boolean checkFrameStalled(int missingBytes) {
    if (frameStartNanos == 0 || !hasPassed(frameStartNanos, dataTimeout())) {
      return false;
    }
    server.stats().stalled.incrementAndGet();
    LOG.warn(
        "event=frame_stalled from={} missing={} limit_ms={} option=\"{}\" closing the"
            + " connection because a message from the requestor still lacks this many bytes after"
            + " the timeout; check the requestor and the network",
        requestor,
        missingBytes,
        dataTimeout().toMillis(),
        DATA_TIMEOUT_OPTION);
    return true;
  }

  /**
   * Reports a requestor that reads less than {@code least-progress} per timeout, and then returns
   * true (S-07). Call this many times per timeout.
   *
   * @param totalBytes of all answers. Bytes count once the kernel accepts them, about 40 KiB at a
   *     time
   * @param isWaitingForRequestor false while waiting for the store, which does not count
   */
  boolean checkAnswersStalled(long totalBytes, boolean isWaitingForRequestor) {
    long bytesInWindow = totalBytes - bytesAtWindowStart;
    if (!isWaitingForRequestor || bytesInWindow >= server.limits().minProgressBytes()) {
      // Restart the timeout now, so that the initial fill of the kernel buffer does not earn a
      // second one.
      windowStartNanos = nanos.getAsLong();
      bytesAtWindowStart = totalBytes;
      return false;
    }
    if (nanos.getAsLong() - windowStartNanos < dataTimeout().toNanos()) {
      return false;
    }
    server.stats().stalled.incrementAndGet();
    LOG.warn(
        "event=answer_stalled from={} moved={} expected={} limit_ms={} option=\"{}\""
            + " disconnecting a requestor that read fewer bytes (moved) than expected within the"
            + " timeout; check the requestor and the network, or raise its data-timeout",
        requestor,
        bytesInWindow,
        server.limits().minProgressBytes(),
        dataTimeout().toMillis(),
        "leasequery.least-progress, " + DATA_TIMEOUT_OPTION);
    return true;
  }
}
