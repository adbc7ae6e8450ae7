package bindery.model;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Rate-limits log lines of one kind to a fixed number per time window, and counts the suppressed
 * ones. Thread-safe.
 */
public final class LineLimit {
  private final int linesMax;
  private final long windowNanos;
  private final LongSupplier nanoTime;
  // Guarded by this.
  private long windowStartNanos;
  private int count;
  private long suppressed;

  /**
   * Creates a limit.
   *
   * @param linesMax the number of lines per window
   * @param nanoTime a monotonic clock
   */
  public LineLimit(int linesMax, Duration window, LongSupplier nanoTime) {
    this.linesMax = linesMax;
    this.windowNanos = window.toNanos();
    this.nanoTime = nanoTime;
    windowStartNanos = nanoTime.getAsLong();
  }

  /** Counts a line and returns whether it should be logged. */
  public synchronized boolean admits() {
    long now = nanoTime.getAsLong();
    if (now - windowStartNanos >= windowNanos) {
      windowStartNanos = now;
      count = 0;
    }
    if (count >= linesMax) {
      suppressed++;
      return false;
    }
    count++;
    return true;
  }

  /** Returns and resets the number of suppressed lines. */
  public synchronized long takeLeftOut() {
    long suppressedCount = suppressed;
    suppressed = 0;
    return suppressedCount;
  }

  /** Returns {@link #takeLeftOut} as a suffix for a log line; empty if it is 0. */
  public String countedOnly() {
    long suppressedCount = takeLeftOut();
    return suppressedCount == 0
        ? ""
        : " ("
            + suppressedCount
            + (suppressedCount == 1 ? " similar message" : " similar messages")
            + " suppressed)";
  }
}
