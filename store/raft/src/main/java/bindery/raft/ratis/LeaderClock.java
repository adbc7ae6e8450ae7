package bindery.raft.ratis;

import bindery.store.model.ClusterTime;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates the leader's timestamps for log entries. They do not decrease while the process runs,
 * unless the clock goes back by more than a minute. The store then decides whether to follow it.
 */
public final class LeaderClock {

  private final InstantSource clock;
  private final AtomicLong last = new AtomicLong();

  public LeaderClock(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns the timestamp of the next entry, in epoch milliseconds. */
  public long nextTimestamp() {
    return last.accumulateAndGet(
        clock.millis(),
        (before, now) ->
            before - now > ClusterTime.REWIND_MILLIS_MIN ? now : Math.max(before, now));
  }
}
