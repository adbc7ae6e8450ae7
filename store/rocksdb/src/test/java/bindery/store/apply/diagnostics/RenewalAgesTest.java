package bindery.store.apply.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how the age at renewal is learned and forgotten. */
final class RenewalAgesTest {
  private final RenewalAges ages = new RenewalAges();

  private void renew(int count, long lifetime, long age) {
    for (int i = 0; i < count; i++) {
      ages.add(lifetime, age + i % 2);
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
    LongStream.range(0, 100).forEach(client -> ages.add(3_600, 7 * client));

    assertThat(ages.learned()).isEmpty();
  }

  @Test
  void changedTimer_isLearnedAfterFewRenewals() {
    renew(1_000, 3_600, 1_000);
    renew(50, 3_600, 1_800);

    assertThat(ages.learned().get(3_600L)).isBetween(1_800L, 1_801L);
  }

  @Test
  void manyLifetimes_keepOnlyTheRecentOnes() {
    LongStream.rangeClosed(1, 100).forEach(hours -> renew(12, 3_600 * hours, 1_000));

    assertThat(ages.learned()).hasSize(16).containsKey(360_000L);
  }
}
