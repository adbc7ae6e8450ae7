package bindery.kea.syntax;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Decodes Kea's strings, which are bytes without an encoding. They are read as UTF-8 if they are
 * valid. Otherwise they are read as ISO 8859-1, because Kea stores the JSON escape of a letter such
 * as U+00FC as one byte.
 */
public final class KeaText {
  private KeaText() {}

  /** Decodes the bytes of a lease file. */
  public static String decode(byte[] bytes) {
    try {
      return JsonText.decodeUtf8(bytes);
    } catch (CharacterCodingException e) {
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
  }

  /**
   * Decodes a parsed string of the JSON that Kea sends. Kea escapes each byte above 127 separately,
   * so each character stands for one byte. Any other string is returned unchanged.
   */
  public static String decodeJsonString(String parsed) {
    return parsed.chars().allMatch(c -> c <= 0xff)
        ? decode(parsed.getBytes(StandardCharsets.ISO_8859_1))
        : parsed;
  }
}
