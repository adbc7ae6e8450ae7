package bindery.kea;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Tells whether a delay has passed. A new instance is over. Not thread-safe. */
final class Cooldown {
  private final LongSupplier nanoClock;
  private long endNanos;

  Cooldown(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    endNanos = nanoClock.getAsLong();
  }

  void start(Duration delay) {
    endNanos = nanoClock.getAsLong() + delay.toNanos();
  }

  void end() {
    start(Duration.ZERO);
  }

  boolean isOver() {
    return nanoClock.getAsLong() - endNanos >= 0;
  }
}
