package bindery.base;

import java.util.regex.Pattern;

/** Quotes text for the commands that Bindery prints or writes into scripts. */
public final class ShellWord {
  private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");

  private ShellWord() {}

  /** Returns the text as one argument for a POSIX shell, in quotes only if it needs them. */
  public static String quote(String text) {
    return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
