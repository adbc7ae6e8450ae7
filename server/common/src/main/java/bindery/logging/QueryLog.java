package bindery.logging;

import bindery.base.VisibleText;
import ch.qos.logback.classic.Level;
import java.nio.charset.Charset;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit lines of leasequeries to the logger {@code bindery.audit}, at level INFO.
 *
 * <p>Logback's events and layout cost about as much as answering a small query. So while a service
 * uses the built-in text format, this class formats the same line itself and queues it. The JSON
 * format and a user's own configuration go through Logback. Thread-safe.
 */
public final class QueryLog {
  private static final Logger LOG = LoggerFactory.getLogger("bindery.audit");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern(LogbackProvider.TIME_PATTERN, Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private record Prefix(long millis, String text) {}

  private static volatile Prefix lastPrefix = new Prefix(Long.MIN_VALUE, "");

  private QueryLog() {}

  public static boolean isEnabled() {
    return LOG.isInfoEnabled();
  }

  /** Logs a message. Call it only if {@link #isEnabled}. */
  public static void write(String message) {
    if (ProcessLog.isQueued() && LogbackProvider.usesBuiltInTextFormat()) {
      ProcessLog.emit(format(System.currentTimeMillis(), message), Level.INFO, /* isQuery= */ true);
    } else {
      LOG.info(ProcessLog.QUERY, message);
    }
  }

  /** Returns the line that the built-in text format would give. */
  static byte[] format(long millis, String message) {
    Prefix prefix = lastPrefix;
    if (prefix.millis() != millis) {
      prefix = new Prefix(millis, TIME.format(Instant.ofEpochMilli(millis)) + " INFO  audit - ");
      lastPrefix = prefix;
    }
    return (prefix.text() + VisibleText.of(message) + "\n").getBytes(Charset.defaultCharset());
  }
}
