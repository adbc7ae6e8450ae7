package bindery.logging;

import bindery.base.VisibleText;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Switches this process's log to one JSON object per line. */
public final class JsonLog {
  static final String MESSAGE_LOGGER = "bindery.message";

  private JsonLog() {}

  /** Encodes all further log events as JSON. */
  public static void enable() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.getLogger(MESSAGE_LOGGER).setLevel(Level.INFO);
      if (context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("stderr")
          instanceof ConsoleAppender<ILoggingEvent> appender) {
        appender.setEncoder(newEncoder(context));
      }
    }
  }

  /** Returns an encoder for the JSON format described in docs/reference/logs.md. */
  public static Encoder<ILoggingEvent> newEncoder(LoggerContext context) {
    JsonEncoder encoder =
        new JsonEncoder() {
          // JSON escaping leaves some characters that terminals interpret.
          @Override
          public byte[] encode(ILoggingEvent event) {
            String line = new String(super.encode(event), StandardCharsets.UTF_8).stripTrailing();
            return (VisibleText.of(line) + "\n").getBytes(StandardCharsets.UTF_8);
          }
        };
    encoder.setContext(context);
    encoder.setWithSequenceNumber(false);
    encoder.setWithNanoseconds(false);
    encoder.setWithContext(false);
    encoder.setWithMarkers(false);
    encoder.setWithMDC(false);
    encoder.setWithKVPList(false);
    encoder.setWithMessage(false);
    encoder.setWithArguments(false);
    encoder.setWithFormattedMessage(true);
    encoder.start();
    return encoder;
  }

  /**
   * Returns a thread-safe writer that logs each line as an event. It replaces a command's standard
   * error, so that status lines and the final error are JSON too.
   */
  public static Writer newMessageWriter() {
    return new MessageWriter();
  }

  private static final class MessageWriter extends Writer {
    private final Logger logger = LoggerFactory.getLogger(MESSAGE_LOGGER);
    private final StringBuilder line = new StringBuilder();

    @Override
    public synchronized void write(char[] text, int offset, int length) {
      for (int i = offset; i < offset + length; i++) {
        if (text[i] == '\n') {
          log(line.toString());
          line.setLength(0);
        } else {
          line.append(text[i]);
        }
      }
    }

    private void log(String message) {
      Level level = JournalPriority.levelOf(message.getBytes(StandardCharsets.UTF_8));
      logger.atLevel(org.slf4j.event.Level.valueOf(level.levelStr)).log("{}", message);
    }

    @Override
    public void flush() {} // only a complete line is an event

    @Override
    public void close() {}
  }
}
