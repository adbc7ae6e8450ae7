package bindery.command;

import bindery.base.VisibleText;
import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/**
 * Escapes control characters in command output, so that untrusted text cannot manipulate the
 * terminal. Arguments of {@link #println} and {@link #printf} cannot break their line. The
 * program's own control codes go through {@link #raw}. Thread-safe.
 */
final class EscapingWriter extends PrintWriter {
  private final PrintWriter raw;

  private EscapingWriter(PrintWriter raw) {
    super(raw, true);
    this.raw = raw;
  }

  /** Wraps the writer unless it already escapes. */
  static EscapingWriter wrap(PrintWriter writer) {
    return writer instanceof EscapingWriter escaping ? escaping : new EscapingWriter(writer);
  }

  static void install(CommandLine root) {
    root.setOut(wrap(root.getOut()));
    root.setErr(wrap(root.getErr()));
  }

  /** Returns the underlying writer, for a progress line or styled usage text. */
  PrintWriter raw() {
    return raw;
  }

  /** Writes the text and line break atomically, so that no progress line comes between them. */
  @Override
  public void println(@Nullable String line) {
    raw.println(VisibleText.of(String.valueOf(line)));
  }

  @Override
  public void println(@Nullable Object line) {
    println(String.valueOf(line));
  }

  /** Escapes the arguments only, so line breaks in the format remain. */
  @Override
  public PrintWriter format(String format, @Nullable Object... arguments) {
    raw.format(format, escapeAll(arguments));
    return this;
  }

  @Override
  public PrintWriter format(@Nullable Locale locale, String format, @Nullable Object... arguments) {
    raw.format(locale, format, escapeAll(arguments));
    return this;
  }

  private static Object[] escapeAll(@Nullable Object... arguments) {
    Object[] escaped = new Object[arguments.length];
    for (int i = 0; i < arguments.length; i++) {
      escaped[i] =
          arguments[i] instanceof Number number
              ? number
              : VisibleText.of(String.valueOf(arguments[i]));
    }
    return escaped;
  }

  @Override
  public void write(int character) {
    write(new char[] {(char) character}, 0, 1);
  }

  @Override
  public void write(String text, int from, int count) {
    write(text.toCharArray(), from, count);
  }

  // Newlines pass through, because a buffering caller writes several lines at once.
  @Override
  public void write(char[] text, int from, int count) {
    int end = from + count;
    int start = from;
    synchronized (lock) {
      for (int i = from; i < end; i++) {
        if (text[i] != '\n' && VisibleText.isHidden(text[i])) {
          super.write(text, start, i - start);
          String escape = VisibleText.escape(text[i]);
          super.write(escape, 0, escape.length());
          start = i + 1;
        }
      }
      super.write(text, start, end - start);
    }
  }
}
