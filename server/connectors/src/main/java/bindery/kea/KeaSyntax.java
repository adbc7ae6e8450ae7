package bindery.kea;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the extended JSON of Kea's configuration files. It allows comments that start with two
 * slashes, a hash sign, or a slash and an asterisk; any number of commas after an element; and
 * numbers such as {@code +1}, {@code 01}, {@code .5} and {@code 1.}.
 */
final class KeaSyntax {
  /** Matches a string or a comment. */
  static final String STRING_OR_COMMENT =
      "\"(?:[^\"\\\\]|\\\\.)*+\"|(?:#|//)[^\n]*+|/\\*(?:[^*]|\\*(?!/))*+\\*/";

  private static final Pattern TOKEN = Pattern.compile(STRING_OR_COMMENT + "|\\S", Pattern.DOTALL);

  // Kea limits neither in a user-context.
  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder().maxNestingDepth(100_000).maxNumberLength(10_000).build();

  private static final JsonMapper MAPPER =
      JsonMapper.builder(JsonFactory.builder().streamReadConstraints(LIMITS).build())
          .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS) // reports an unterminated one
          .enable(JsonReadFeature.ALLOW_TRAILING_COMMA)
          .enable(JsonReadFeature.ALLOW_LEADING_ZEROS_FOR_NUMBERS)
          .enable(JsonReadFeature.ALLOW_LEADING_PLUS_SIGN_FOR_NUMBERS)
          .enable(JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS)
          .enable(JsonReadFeature.ALLOW_TRAILING_DECIMAL_POINT_FOR_NUMBERS)
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private KeaSyntax() {}

  static JsonNode parse(String text) throws JsonProcessingException {
    return MAPPER.readTree(blankExtensions(text));
  }

  /**
   * Replaces comments and repeated commas with spaces, and keeps the line numbers. Jackson has no
   * option for repeated commas in an object, or for control characters in a comment.
   */
  private static String blankExtensions(String text) {
    char[] json = text.toCharArray();
    boolean isAfterComma = false;
    for (Matcher token = TOKEN.matcher(text); token.find(); ) {
      char first = json[token.start()];
      boolean isComment = first == '#' || (first == '/' && token.end() > token.start() + 1);
      if (isComment || (first == ',' && isAfterComma)) {
        for (int i = token.start(); i < token.end(); i++) {
          json[i] = json[i] == '\n' || json[i] == '\r' ? json[i] : ' ';
        }
      } else {
        isAfterComma = first == ',';
      }
    }
    return new String(json);
  }
}
