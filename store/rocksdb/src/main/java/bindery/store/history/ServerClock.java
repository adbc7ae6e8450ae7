package bindery.store.history;

import bindery.log.v1.Feeder;
import bindery.log.v1.FeederClock;
import bindery.log.v1.FeederOrBuilder;
import bindery.store.model.ClusterTime;

/**
 * Estimates how far the clock of a feeder's server is ahead of cluster time, so that history can
 * give all times on one clock. The estimate follows a clock that is set back within a minute.
 */
public final class ServerClock {
  private static final long WINDOW_MILLIS = 30_000;

  // A smaller difference is usually only the delivery time.
  private static final long OFFSET_MILLIS_MIN = 2_000;

  private ServerClock() {}

  /** Records the server's clock from a batch, in milliseconds since 1970. */
  public static void observe(Feeder.Builder feeder, long clockMillis, ClusterTime time) {
    long sample = clockMillis - time.unixMillis();
    // No delivery takes that long, so one of the clocks has jumped.
    boolean isFirst =
        !feeder.hasClock() || sample < feeder.getClock().getCurrent() - 2 * WINDOW_MILLIS;
    FeederClock.Builder clock = feeder.getClockBuilder();
    if (isFirst || time.millisSince(clock.getWindowStartMillis()) >= WINDOW_MILLIS) {
      clock.setPrevious(isFirst ? sample : clock.getCurrent());
      clock.setCurrent(sample).setWindowStartMillis(time.unixMillis());
    } else {
      clock.setCurrent(Math.max(clock.getCurrent(), sample));
    }
  }

  /** Returns the offset in seconds; negative if the server is behind. */
  public static long secondsAhead(FeederOrBuilder feeder) {
    long millis =
        Math.max(feeder.getClockOrBuilder().getCurrent(), feeder.getClockOrBuilder().getPrevious());
    return Math.abs(millis) < OFFSET_MILLIS_MIN ? 0 : Math.floorDiv(millis + 500, 1_000);
  }
}
