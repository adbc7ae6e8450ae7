package bindery.store.apply.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how the age at renewal is learned and forgotten. */
final class RenewalAgesTest {
  private final RenewalAges ages = new RenewalAges();
  private long now;

  /** Spreads the renewals over two minutes. */
  private void renew(int count, long lifetime, long age) {
    for (int i = 0; i < count; i++) {
      now += i == 1 ? 120 : 0;
      ages.add(lifetime, age + i % 2, now);
    }
  }

  @Test
  void clearMajority_isLearnedForEachLifetime() {
    renew(12, 3_600, 1_000);
    renew(11, 600, 300);

    assertThat(ages.learned()).isEqualTo(Map.of(3_600L, 1_000L));
  }

  @Test
  void requestsAfterAnOutage_eraseTheAgeAndTeachNone() {
    renew(1_000, 3_600, 1_000);
    LongStream.range(0, 100).forEach(client -> ages.add(3_600, 300 + 7 * client, now));

    assertThat(ages.learned()).isEmpty();
  }

  @Test
  void changedTimer_isLearnedAfterFewRenewals() {
    renew(1_000, 3_600, 1_000);
    renew(50, 3_600, 1_800);

    assertThat(ages.learned().get(3_600L)).isBetween(1_800L, 1_801L);
  }

  @Test
  void twoTimers_giveTheSlowerOne_untilNoClientUsesIt() {
    renew(12, 3_600, 1_800);
    now += 1_680;
    renew(1_000, 3_600, 1_000);
    assertThat(ages.learned()).isEqualTo(Map.of(3_600L, 1_800L));

    now += 200;
    renew(1, 3_600, 1_000);
    assertThat(ages.learned()).isEqualTo(Map.of(3_600L, 1_000L));
  }

  @Test
  void timerAboveHalfOfTheLifetime_countsOnlyIfItIsAlone() {
    renew(100, 3_600, 2_880); // every client rebinds once, as after a failover
    assertThat(ages.learned()).isEqualTo(Map.of(3_600L, 2_880L));

    renew(12, 3_600, 1_000);
    assertThat(ages.learned()).isEqualTo(Map.of(3_600L, 1_000L));
  }

  @Test
  void oneWave_mayOnlyRaiseTheDefault() {
    for (int i = 0; i < 100; i++) {
      ages.add(3_600, 500, now);
      ages.add(7_200, 5_000, now);
    }

    assertThat(ages.learned()).isEqualTo(Map.of(7_200L, 5_000L));
  }

  @Test
  void clientInALoop_teachesNothing_andErasesNothing() {
    renew(1_000, 3_600, 3);
    assertThat(ages.learned()).isEmpty();

    renew(12, 3_600, 1_000);
    LongStream.range(0, 1_000).forEach(request -> ages.add(3_600, 1 + request % 60, now));
    assertThat(ages.learned()).isEqualTo(Map.of(3_600L, 1_000L));
  }

  @Test
  void manyLifetimes_keepOnlyTheRecentOnes() {
    LongStream.rangeClosed(1, 100).forEach(hours -> renew(12, 3_600 * hours, 1_000));

    assertThat(ages.learned()).hasSize(16).containsKey(360_000L);
  }
}
