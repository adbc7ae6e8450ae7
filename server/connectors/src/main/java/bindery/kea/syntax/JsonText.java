package bindery.kea.syntax;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Decodes JSON input as UTF-8, and formats values and parse errors for messages. */
public final class JsonText {
  /** Matches what only helps programmers in Jackson's messages, such as class names. */
  private static final Pattern PARSER_DETAILS =
      Pattern.compile(
          " \\((?:start marker|for \\w+ starting) at \\[Source:.*]\\)"
              + "| \\(bound as `[^`]*`\\)"
              + "|[:,] (?:enable|from|not allowed as per) `[^`]*`(?: to allow)?");

  private static final Pattern DUPLICATE_FIELD = Pattern.compile("^Duplicate field '(.*?)'.*$");

  private static final int DISPLAY_CHARS_MAX = 60;

  private JsonText() {}

  /** Decodes strictly as UTF-8, without encoding detection. */
  public static String decodeUtf8(byte[] bytes) throws CharacterCodingException {
    // This constructor is several times faster than a decoder, but replaces malformed input.
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.indexOf('\uFFFD') < 0
        ? text
        : StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }

  public static String describeError(JsonProcessingException e) {
    String text = String.valueOf(e.getOriginalMessage());
    int end = text.indexOf('\n');
    String line = PARSER_DETAILS.matcher(end < 0 ? text : text.substring(0, end)).replaceAll("");
    return DUPLICATE_FIELD.matcher(line).replaceAll("duplicate key $1");
  }

  /** Formats a value for an error message, truncated to 60 characters. */
  public static String abbreviate(JsonNode value) {
    String text = value.isMissingNode() ? "missing" : value.toString();
    return text.length() <= DISPLAY_CHARS_MAX ? text : text.substring(0, DISPLAY_CHARS_MAX) + "...";
  }
}
