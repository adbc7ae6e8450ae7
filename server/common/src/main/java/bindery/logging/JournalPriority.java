package bindery.logging;

import ch.qos.logback.classic.Level;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Marks lines with the priority prefixes of sd-daemon(3), which journald reads and removes. */
final class JournalPriority {
  private JournalPriority() {}

  /**
   * Returns whether the file is the stream that {@code JOURNAL_STREAM} names. The variable alone is
   * not enough, because a process inherits it even if its output is redirected.
   */
  static boolean isJournal(Path file, @Nullable String journalStream) {
    if (journalStream == null) {
      return false;
    }
    try {
      Map<String, Object> identity = Files.readAttributes(file, "unix:dev,ino");
      return journalStream.equals(identity.get("dev") + ":" + identity.get("ino"));
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /** Returns the level of a message that a command prints without a logger. */
  static Level levelOf(byte[] message) {
    String text = new String(message, StandardCharsets.ISO_8859_1);
    if (text.startsWith("Error: ")) {
      return Level.ERROR;
    }
    return text.startsWith("Warning: ") ? Level.WARN : Level.INFO;
  }

  /** Prefixes each line of the text. INFO is journald's default, and needs no prefix. */
  static byte[] mark(byte[] text, Level level) {
    if (!level.isGreaterOrEqual(Level.WARN)) {
      return text;
    }
    // This charset keeps every byte as it is.
    return new String(text, StandardCharsets.ISO_8859_1)
        .replaceAll("(?md)^", level.isGreaterOrEqual(Level.ERROR) ? "<3>" : "<4>")
        .getBytes(StandardCharsets.ISO_8859_1);
  }
}
