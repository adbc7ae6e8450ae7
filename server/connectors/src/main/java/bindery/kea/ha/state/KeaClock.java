package bindery.kea.ha.state;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Estimates Kea's clock as the local clock plus the last measured offset. Of several servers, the
 * slowest clock counts, because a lease is live while any of them says so. Kea reports whole
 * seconds, so offsets below two seconds are ignored. Thread-safe.
 */
public final class KeaClock implements InstantSource {
  private static final Duration OFFSET_MIN = Duration.ofSeconds(2);
  private static final Duration LOCAL_STEP_MIN = Duration.ofSeconds(30);

  private final InstantSource localClock;
  private final LongSupplier nanoClock;
  private volatile long offsetMillis;
  // The local clock minus the monotonic one at the last update. It changes when the clock is set.
  private volatile OptionalLong localOriginMillis = OptionalLong.empty();

  public KeaClock(InstantSource localClock, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.localClock = localClock;
  }

  /** A time that a server reported between two local times, in milliseconds since 1970. */
  public record Reading(Instant keaTime, long sentMillis, long receivedMillis) {}

  /**
   * Sets the offset to that of the slowest server that responded. Without a reading, Kea's time
   * becomes unknown.
   *
   * @return the offset that is furthest from this host's clock, in milliseconds; positive if that
   *     server is ahead
   */
  public long update(List<Reading> readings) {
    if (readings.isEmpty()) {
      localOriginMillis = OptionalLong.empty();
      return 0;
    }
    List<Long> offsets = readings.stream().map(this::offsetOf).toList();
    offsetMillis = Collections.min(offsets);
    localOriginMillis = OptionalLong.of(localOriginMillis());
    return Collections.max(offsets, Comparator.comparingLong(Math::abs));
  }

  private long offsetOf(Reading reading) {
    long keaMillis = reading.keaTime().toEpochMilli();
    long lowest = keaMillis - reading.receivedMillis();
    long highest = keaMillis + 1_000 - reading.sentMillis(); // Kea truncates to seconds
    // History is shifted by the offset, so a slow poll changes it only as far as it proves.
    long offset =
        highest - lowest <= OFFSET_MIN.toMillis()
            ? (lowest + highest) / 2
            : Math.max(lowest, Math.min(offsetMillis, highest));
    return Math.abs(offset) < OFFSET_MIN.toMillis() ? 0 : offset;
  }

  private long localOriginMillis() {
    return localClock.millis() - nanoClock.getAsLong() / 1_000_000;
  }

  /**
   * Returns Kea's time for the cluster, which expires leases by it. Returns 0 if no server
   * responded to the last poll, or the local clock was set since.
   */
  public long knownMillis() {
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
