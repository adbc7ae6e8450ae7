package bindery.raft.ratis;

import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates the leader's timestamps for log entries, which never decrease while the process runs.
 */
public final class LeaderClock {
  private final InstantSource clock;
  private final AtomicLong last = new AtomicLong();

  public LeaderClock(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns the timestamp of the next entry, in epoch milliseconds. */
  public long nextTimestamp() {
    return last.accumulateAndGet(clock.millis(), Math::max);
  }
}
