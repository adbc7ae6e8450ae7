package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

final class ProgressEstimateTest {
  private final ProgressEstimate estimate = new ProgressEstimate(0);

  private String update(long seconds, long linesOfMillion) {
    return estimate.update(
        seconds * 1_000_000_000L, linesOfMillion, OptionalDouble.of(linesOfMillion / 1e6));
  }

  @Test
  void update_steadyRate_showsTimeLeft() {
    assertThat(update(1, 100)).isEqualTo("100 lines, 100/s, 0%, 2h 46m left");
    assertThat(update(25, 250_000)).isEqualTo("250,000 lines, 10,000/s, 25%, 1m 15s left");
  }

  @Test
  void update_afterSlowStart_usesTheRecentRate() {
    var unused = update(100, 125_000);

    assertThat(update(130, 500_000)).isEqualTo("500,000 lines, 12,500/s, 50%, 40s left");
  }

  @Test
  void update_stalled_showsNoTimeLeft() {
    var unused = update(10, 500_000);

    assertThat(update(40, 500_000)).isEqualTo("500,000 lines, 0/s, 50%");
  }
}
