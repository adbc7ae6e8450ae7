package bindery.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ClockSkewWarningTest {
  @Test
  void warning_underTwoSeconds_none() {
    assertThat(ClockSkewWarning.forOffset(1_999)).isEmpty();
    assertThat(ClockSkewWarning.forOffset(-1_999)).isEmpty();
  }

  @Test
  void warning_twoSecondsOrMore_namesOffsetAndSide() {
    assertThat(ClockSkewWarning.forOffset(2_000).orElseThrow())
        .contains("2.0s ahead of the median");
    assertThat(ClockSkewWarning.forOffset(-3_600_000).orElseThrow())
        .contains("3600.0s behind the median");
  }
}
