package bindery.kea.ha.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests that the estimate of Kea's clock follows a real offset, and not the delay of a poll. */
final class KeaClockTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
  private static final long MILLIS = NOW.toEpochMilli();

  private final KeaClock clock = new KeaClock(InstantSource.fixed(NOW), System::nanoTime);

  private static long update(KeaClock target, Instant time, long sentMillis, long receivedMillis) {
    return target.update(List.of(new KeaClock.Reading(time, sentMillis, receivedMillis)));
  }

  @Test
  void knownMillis_serverStopsWhileAhead_isUnknown() {
    assertThat(update(clock, NOW.plusSeconds(7_200), MILLIS, MILLIS)).isPositive();
    assertThat(clock.knownMillis()).isGreaterThan(MILLIS);

    assertThat(clock.update(List.of())).isZero();

    assertThat(clock.knownMillis()).isZero();
  }

  @Test
  void update_slowRequestOrResponse_findsNoOffset() {
    assertThat(update(clock, NOW, MILLIS - 5_000, MILLIS)).isZero();
    assertThat(update(clock, NOW, MILLIS, MILLIS + 8_000)).isZero();
  }

  @Test
  void knownMillis_localClockWasSet_isUnknownUntilKeaResponds() {
    AtomicReference<Instant> local = new AtomicReference<>(NOW);
    KeaClock stepped = new KeaClock(local::get, System::nanoTime);
    assertThat(stepped.knownMillis()).isZero();
    assertThat(update(stepped, NOW, MILLIS, MILLIS)).isZero();
    assertThat(stepped.knownMillis()).isEqualTo(MILLIS);

    local.set(NOW.plusSeconds(3_600));

    assertThat(stepped.knownMillis()).isZero();
    assertThat(update(stepped, NOW, MILLIS + 3_600_000, MILLIS + 3_600_000)).isNegative();
    assertThat(stepped.knownMillis()).isEqualTo(MILLIS + 500);
  }

  @Test
  void update_slowPollAfterFastOne_keepsItsOffset() {
    assertThat(update(clock, NOW.plusSeconds(30), MILLIS, MILLIS)).isEqualTo(30_500);
    assertThat(update(clock, NOW.plusSeconds(30), MILLIS - 9_000, MILLIS)).isEqualTo(30_500);
    assertThat(clock.millis()).isEqualTo(MILLIS + 30_500);
  }

  @Test
  void update_slowPollContradictsOffset_takesNearestPossibleOne() {
    assertThat(update(clock, NOW.plusSeconds(30), MILLIS - 5_000, MILLIS)).isEqualTo(30_000);
    assertThat(update(clock, NOW.minusSeconds(30), MILLIS - 5_000, MILLIS)).isEqualTo(-24_000);
  }
}
