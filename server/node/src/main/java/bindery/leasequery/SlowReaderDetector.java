package bindery.leasequery;

import java.util.Collection;
import java.util.OptionalLong;

/**
 * Detects a requestor that reads fewer than {@code least-progress} bytes per data timeout, summed
 * over all answers of one connection (S-07). Confined to the connection's event loop; times are
 * from the monotonic clock.
 */
final class SlowReaderDetector {
  private long bytesOfEndedAnswers;
  private long bytesAtWindowStart;
  private long windowStartNanos;

  SlowReaderDetector(long now) {
    windowStartNanos = now;
  }

  void onAnswerEnded(AnswerPump pump) {
    bytesOfEndedAnswers += pump.bytesSent();
  }

  /**
   * Returns the bytes sent during the timeout if it has expired with too little progress; otherwise
   * empty.
   *
   * <p>Time spent waiting for the store does not count. Bytes count once the kernel accepts them,
   * about 40 KiB at a time. Call this many times per timeout.
   */
  OptionalLong bytesSentIfStalled(
      Collection<AnswerPump> outstanding, long now, long timeoutNanos, int minBytes) {
    long totalBytes =
        bytesOfEndedAnswers + outstanding.stream().mapToLong(AnswerPump::bytesSent).sum();
    boolean isWaitingForRequestor =
        outstanding.stream().anyMatch(AnswerPump::isWaitingForRequestor);
    long bytesInWindow = totalBytes - bytesAtWindowStart;
    if (!isWaitingForRequestor || bytesInWindow >= minBytes) {
      // Restart the timeout now, so that the initial fill of the kernel buffer does not earn a
      // second one.
      windowStartNanos = now;
      bytesAtWindowStart = totalBytes;
      return OptionalLong.empty();
    }
    return now - windowStartNanos < timeoutNanos
        ? OptionalLong.empty()
        : OptionalLong.of(bytesInWindow);
  }
}
