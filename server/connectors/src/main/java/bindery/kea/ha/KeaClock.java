package bindery.kea.ha;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * Estimates Kea's clock as the local clock plus the last measured offset. Kea reports whole
 * seconds, so offsets below two seconds are ignored. Thread-safe.
 */
final class KeaClock implements InstantSource {
  private static final Duration OFFSET_MIN = Duration.ofSeconds(2);

  private final InstantSource localClock;
  private volatile long offsetMillis;

  KeaClock(InstantSource localClock) {
    this.localClock = localClock;
  }

  /**
   * Updates the offset from a time reported by Kea and the local time of that report.
   *
   * @return how far Kea's clock is ahead, in milliseconds
   */
  long update(Instant keaTime, long localMillis) {
    long offset = keaTime.toEpochMilli() + 500 - localMillis; // Kea truncates to seconds
    offsetMillis = Math.abs(offset) < OFFSET_MIN.toMillis() ? 0 : offset;
    return offsetMillis;
  }

  @Override
  public Instant instant() {
    return localClock.instant().plusMillis(offsetMillis);
  }
}
