package bindery.kea.config;

import java.time.Duration;
import java.util.function.LongSupplier;

/** Reports whether a delay has passed. A new instance has no delay. Not thread-safe. */
public final class Cooldown {
  private final LongSupplier nanoClock;
  private long endNanos;

  public Cooldown(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    endNanos = nanoClock.getAsLong();
  }

  public void start(Duration delay) {
    endNanos = nanoClock.getAsLong() + delay.toNanos();
  }

  void end() {
    start(Duration.ZERO);
  }

  public boolean isOver() {
    return nanoClock.getAsLong() - endNanos >= 0;
  }
}
