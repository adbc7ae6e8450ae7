package bindery.base;

/**
 * Escapes control and format characters in untrusted text, so that it cannot break a line, control
 * a terminal or change the writing direction. The escapes are JSON's, so JSON text keeps its
 * meaning.
 */
public final class VisibleText {
  private VisibleText() {}

  /** Returns the text with all hidden characters escaped. */
  public static String of(String text) {
    int index = 0;
    while (index < text.length() && !isHidden(text.charAt(index))) {
      index++;
    }
    if (index == text.length()) {
      return text;
    }
    StringBuilder visible = new StringBuilder(text.length() + 16).append(text, 0, index);
    for (; index < text.length(); index++) {
      char c = text.charAt(index);
      if (isHidden(c)) {
        visible.append(escape(c));
      } else {
        visible.append(c);
      }
    }
    return visible.toString();
  }

  /**
   * Returns whether a character needs escaping: a control character (also beyond ASCII, since
   * U+009B acts like ESC [), a format character, or a Unicode line or paragraph separator.
   */
  public static boolean isHidden(char c) {
    if (c >= ' ' && c <= '~') {
      return false;
    }
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      default -> false;
    };
  }

  /** Returns the escape sequence of a hidden character. */
  public static String escape(char c) {
    return switch (c) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default -> String.format("\\u%04x", (int) c);
    };
  }
}
