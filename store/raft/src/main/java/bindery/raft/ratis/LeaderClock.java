package bindery.raft.ratis;

import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates the leader's timestamps for log entries. They do not decrease while the process runs,
 * unless the clock goes back by more than a minute. The store then decides whether to follow it.
 */
public final class LeaderClock {
  private static final long HELD_MILLIS_MAX = 60_000;

  private final InstantSource clock;
  private final AtomicLong last = new AtomicLong();

  public LeaderClock(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns the timestamp of the next entry, in epoch milliseconds. */
  public long nextTimestamp() {
    return last.accumulateAndGet(
        clock.millis(),
        (before, now) -> before - now > HELD_MILLIS_MAX ? now : Math.max(before, now));
  }
}
