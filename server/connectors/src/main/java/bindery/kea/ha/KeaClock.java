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
   * Updates the offset from a time that Kea reported between two local times.
   *
   * @return how far Kea's clock is ahead, in milliseconds
   */
  long update(Instant keaTime, long sentMillis, long receivedMillis) {
    long lowest = keaTime.toEpochMilli() - receivedMillis;
    long highest = keaTime.toEpochMilli() + 1_000 - sentMillis; // Kea truncates to seconds
    // History is shifted by the offset, so a slow poll changes it only as far as it proves.
    long offset =
        highest - lowest <= OFFSET_MIN.toMillis()
            ? (lowest + highest) / 2
            : Math.max(lowest, Math.min(offsetMillis, highest));
    offsetMillis = Math.abs(offset) < OFFSET_MIN.toMillis() ? 0 : offset;
    return offsetMillis;
  }

  @Override
  public Instant instant() {
    return localClock.instant().plusMillis(offsetMillis);
  }
}
