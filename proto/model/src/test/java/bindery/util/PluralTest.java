package bindery.util;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluralTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0 bindings",
    "1, 1 binding",
    "2, 2 bindings",
    "21, 21 bindings",
    "4294967297, 4294967297 bindings"
  })
  void of_regularNoun_isSingularOnlyForOne(long count, String expected) {
    assertThat(Plural.of(count, "binding")).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"0, 0 entries", "1, 1 entry", "2, 2 entries"})
  void of_irregularNoun_usesTheGivenPlural(long count, String expected) {
    assertThat(Plural.of(count, "entry", "entries")).isEqualTo(expected);
  }
}
