package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QuantityTest {
  @ParameterizedTest
  @CsvSource({
    "500ms, PT0.5S",
    "30s, PT30S",
    "5m, PT5M",
    "24h, PT24H",
    "7d, PT168H",
    "6mo, P180D",
    "2y, P730D"
  })
  void parse_duration_inEveryUnit(String text, Duration duration) {
    assertThat(Quantity.DURATION.parse(text)).isEqualTo(duration);
  }

  @Test
  void parse_percentagesAndSizes_returnsThousandthsAndBytes() {
    assertThat(Quantity.PERMILLE.parse("2.5%")).isEqualTo(25);
    assertThat(Quantity.PERMILLE.parse("100%")).isEqualTo(1_000);
    assertThat(Quantity.OCTETS.parse("64KiB")).isEqualTo(65_536);
    assertThat(Quantity.OCTETS.parse("7")).isEqualTo(7);
  }

  @ParameterizedTest
  @CsvSource({"7", "7w", "6M", "0s", "-1s", "1.5h", "''"})
  void parse_invalidDuration_throwsWithTextAndExamples(String text) {
    assertThatThrownBy(() -> Quantity.DURATION.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("\"" + text + "\" is not valid: ")
        .hasMessageContaining("expected a duration such as 500ms, 30s, 5m, 24h, 7d, 6mo or 1y");
  }

  @Test
  void parse_outOfRange_throws() {
    assertThatThrownBy(() -> Quantity.PERMILLE.parse("100.1%")).hasMessageContaining("above 100%");
    assertThatThrownBy(() -> Quantity.OCTETS.parse("999999999999GiB"))
        .hasMessageContaining("too large");
  }
}
