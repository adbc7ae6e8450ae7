package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VisibleTextTest {
  @Test
  void of_controlAndFormatCharacters_areEscapedAsInJson() {
    assertThat(VisibleText.of("a\nb\rc\td")).isEqualTo("a\\nb\\rc\\td");
    assertThat(VisibleText.of("\u001b[2J\u009b2J\u0000\u007f"))
        .isEqualTo("\\u001b[2J\\u009b2J\\u0000\\u007f");
    assertThat(VisibleText.of("\u2028\u2029\u0085\u202e\u2066\u200f\ufeff"))
        .isEqualTo("\\u2028\\u2029\\u0085\\u202e\\u2066\\u200f\\ufeff");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "plain ~ text", "kein Präfix", "東京 \ud83d\ude00", "C:\\new"})
  void of_printableText_isUnchanged(String text) {
    assertThat(VisibleText.of(text)).isSameAs(text);
  }
}
