package bindery.kea;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Reports whether a delay has passed. A new instance has no delay. Not thread-safe. */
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
