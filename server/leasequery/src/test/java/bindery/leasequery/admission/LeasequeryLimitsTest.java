package bindery.leasequery.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the validation of limits and the derived page size. */
final class LeasequeryLimitsTest {
  @Test
  void limit_outOfRange_throwsWithOptionName() {
    Duration second = Duration.ofSeconds(1);
    assertThatThrownBy(
            () ->
                new LeasequeryLimits(
                    10, 10, 4, 16, 0, 100, 1, second, second, second, WaitLimits.NONE))
        .hasMessageContaining("output-memory is 100");
    assertThatThrownBy(
            () ->
                new LeasequeryLimits(
                    10, 0, 4, 16, 0, 1 << 20, 1, second, second, second, WaitLimits.NONE))
        .hasMessageContaining("max-connections-per-requestor is 0");
    assertThat(
            new LeasequeryLimits(
                    10, 10, 4, 16, 0, 1 << 20, 1, second, second, second, WaitLimits.NONE)
                .pageBytes())
        .isEqualTo((1 << 20) / 4 / LeasequeryLimits.PAGES_PER_ANSWER);
  }
}
