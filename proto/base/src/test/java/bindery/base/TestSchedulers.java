package bindery.base;

import java.time.Instant;
import java.util.function.LongSupplier;

/** Creates schedulers with real threads and waits, whose clocks a test controls. */
public final class TestSchedulers {
  private TestSchedulers() {}

  public static Scheduler withNanoTime(LongSupplier nanoTime) {
    return withClocks(System::currentTimeMillis, nanoTime);
  }

  public static Scheduler withClocks(LongSupplier unixMillis, LongSupplier nanoTime) {
    return new SystemScheduler() {
      @Override
      public Instant instant() {
        return Instant.ofEpochMilli(unixMillis.getAsLong());
      }

      @Override
      public long nanoTime() {
        return nanoTime.getAsLong();
      }
    };
  }
}
