package bindery.feeder;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks a long-running feeder's resyncs. A complete one closes the gap, and lets the feeder
 * confirm history again. One thread runs the resyncs, and any thread reads their state.
 */
public final class ResyncState {
  private final GapTracker gaps;
  private final ConfirmationSender confirmations;
  private final AtomicLong count = new AtomicLong();
  private volatile boolean isRunning;
  private long causeCountAtStart;

  ResyncState(GapTracker gaps, ConfirmationSender confirmations) {
    this.gaps = gaps;
    this.confirmations = confirmations;
  }

  /** Call it before the first lease is read. */
  public void begin() {
    causeCountAtStart = gaps.causeCount();
    count.incrementAndGet();
    isRunning = true;
  }

  /**
   * Ends the resync.
   *
   * @param isComplete whether the cluster has acknowledged all leases of the server
   * @param serverTime the present time on the server's clock
   */
  public void end(boolean isComplete, Instant serverTime) {
    if (isComplete) {
      gaps.closeIfRepaired(causeCountAtStart);
      confirmations.startIfStopped(serverTime, causeCountAtStart);
    }
    isRunning = false;
  }

  public boolean isRunning() {
    return isRunning;
  }

  /** Returns how many resyncs have begun. */
  public long count() {
    return count.get();
  }
}
