package bindery.feeder.tail;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** Recognizes non-text files by their first bytes, so that an error names the cause. */
public final class FileSignature {
  /** The number of bytes at the start of a file that are examined. */
  public static final int HEAD_BYTES = 4 << 10;

  /** The UTF-8 byte order mark, one char for each byte. */
  public static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

  private static final Map<String, String> COMPRESSED =
      Map.of(
          "\u001f\u008b", "gzip",
          "BZh", "bzip2",
          "\u00fd7zXZ", "xz",
          "(\u00b5/\u00fd", "zstd",
          "PK\u0003\u0004", "zip");

  private FileSignature() {}

  /** Says what the file is and how to convert it; empty if it may be LF or CRLF text. */
  public static Optional<String> problem(byte[] head) {
    String text =
        new String(head, 0, Math.min(head.length, HEAD_BYTES), StandardCharsets.ISO_8859_1);
    for (Map.Entry<String, String> format : COMPRESSED.entrySet()) {
      if (text.startsWith(format.getKey())) {
        return Optional.of(
            "compressed with " + format.getValue() + " (expected plain text; decompress it first)");
      }
    }
    if (text.startsWith("\u00ff\u00fe")
        || text.startsWith("\u00fe\u00ff")
        || isUnmarkedUtf16(text)) {
      return Optional.of(
          "encoded in UTF-16 (expected UTF-8; convert it with iconv -f UTF-16 -t UTF-8)");
    }
    int lineFeed = text.indexOf('\n');
    String firstLine = lineFeed < 0 ? text : text.substring(0, lineFeed);
    if (firstLine.indexOf(0) >= 0) {
      return Optional.of("binary data (expected plain text)");
    }
    return firstLine.stripTrailing().contains("\r")
        ? Optional.of("CR line endings (expected LF or CRLF; convert it with tr '\\r' '\\n')")
        : Optional.empty();
  }

  // ASCII text in UTF-16 has a zero in every second byte.
  private static boolean isUnmarkedUtf16(String text) {
    return text.length() >= 4
        && (text.charAt(0) == 0) != (text.charAt(1) == 0)
        && (text.charAt(0) == 0) == (text.charAt(2) == 0)
        && (text.charAt(1) == 0) == (text.charAt(3) == 0);
  }
}
