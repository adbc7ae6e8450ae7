package bindery.base;

import java.util.regex.Pattern;

/**
 * Validates the names of sources, feeders and certificate principals, which appear in commands,
 * files and certificates. {@link Member} names are more restricted.
 */
public final class PlainName {
  /** The syntax as a regular expression. */
  public static final String REGEX = "[A-Za-z0-9._-]{1,64}";

  /** The syntax for error messages. */
  public static final String WORDS = "1..64 characters from A-Z a-z 0-9 . _ -";

  private static final Pattern PATTERN = Pattern.compile(REGEX);

  private PlainName() {}

  /** Returns whether the text is a valid name. */
  public static boolean matches(String text) {
    return PATTERN.matcher(text).matches();
  }
}
