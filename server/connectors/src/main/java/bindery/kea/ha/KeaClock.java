package bindery.kea.ha;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.OptionalLong;

/**
 * Estimates Kea's clock as the local clock plus the last measured offset. Kea reports whole
 * seconds, so offsets below two seconds are ignored. Thread-safe.
 */
final class KeaClock implements InstantSource {
  private static final Duration OFFSET_MIN = Duration.ofSeconds(2);
  private static final Duration LOCAL_STEP_MIN = Duration.ofSeconds(30);

  private final InstantSource localClock;
  private volatile long offsetMillis;
  // The local clock minus the monotonic one at the last update. It changes when the clock is set.
  private volatile OptionalLong localOriginMillis = OptionalLong.empty();

  KeaClock(InstantSource localClock) {
    this.localClock = localClock;
  }

  /** Takes a time that Kea reported between two local ones; returns its lead in milliseconds. */
  long update(Instant keaTime, long sentMillis, long receivedMillis) {
    long lowest = keaTime.toEpochMilli() - receivedMillis;
    long highest = keaTime.toEpochMilli() + 1_000 - sentMillis; // Kea truncates to seconds
    // History is shifted by the offset, so a slow poll changes it only as far as it proves.
    long offset =
        highest - lowest <= OFFSET_MIN.toMillis()
            ? (lowest + highest) / 2
            : Math.max(lowest, Math.min(offsetMillis, highest));
    offsetMillis = Math.abs(offset) < OFFSET_MIN.toMillis() ? 0 : offset;
    localOriginMillis = OptionalLong.of(localOriginMillis());
    return offsetMillis;
  }

  private long localOriginMillis() {
    return localClock.millis() - System.nanoTime() / 1_000_000;
  }

  /**
   * Returns Kea's time for the cluster, which expires leases by it. Returns 0 if Kea has not
   * responded since the local clock was last set.
   */
  long knownMillis() {
    OptionalLong origin = localOriginMillis;
    long millis = millis();
    return origin.isPresent()
            && Math.abs(localOriginMillis() - origin.getAsLong()) < LOCAL_STEP_MIN.toMillis()
        ? millis
        : 0;
  }

  @Override
  public Instant instant() {
    return localClock.instant().plusMillis(offsetMillis);
  }
}
