package bindery.kea.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonTextTest {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private static String describeError(String text) {
    return JsonText.describeError(
        catchThrowableOfType(JsonProcessingException.class, () -> MAPPER.readTree(text)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "{\"a\":1        | Unexpected end-of-input: expected close marker for Object",
        "{\"a\":[1}      | Unexpected close marker '}': expected ']'",
        "{\"a\":1} {}    | Trailing token (of type START_OBJECT) found after value",
        "{\"a\":NaN}     | Non-standard token 'NaN'",
        "{\"a\":1,\"a\":2} | duplicate key a",
        "{\"a\" 1}       | Unexpected character ('1' (code 49)): was expecting a colon to separate"
            + " field name and value",
      })
  void describeError_invalidJson_omitsParserDetails(String text, String expected) {
    assertThat(describeError(text)).isEqualTo(expected);
  }

  @Test
  void describeError_parserLimitExceeded_reportsOnlyTheLimit() {
    assertThat(describeError("[".repeat(1_100))).contains("1001").doesNotContain("`").endsWith(")");
    assertThat(describeError("9".repeat(1_100))).contains("1000").doesNotContain("`").endsWith(")");
  }

  @Test
  void decodeUtf8_otherEncoding_throws() throws Exception {
    assertThat(JsonText.decodeUtf8("z\u00fcrich".getBytes(StandardCharsets.UTF_8)))
        .isEqualTo("z\u00fcrich");
    assertThatThrownBy(
            () -> JsonText.decodeUtf8("z\u00fcrich".getBytes(StandardCharsets.ISO_8859_1)))
        .isInstanceOf(CharacterCodingException.class);
  }
}
