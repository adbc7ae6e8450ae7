package bindery.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.io.ByteArrayOutputStream;

/**
 * Collects the lines that one thread logs during an action, and writes them to standard error with
 * one system call. No line is dropped or outlives the action. A user's own Logback configuration
 * writes each line at once.
 */
public final class LogBatch {
  static final int BUFFER_BYTES_MAX = 64 << 10;

  private static final ThreadLocal<LogBatch> CURRENT = ThreadLocal.withInitial(LogBatch::new);

  private final ByteArrayOutputStream lines = new ByteArrayOutputStream();
  private boolean isOpen;

  private LogBatch() {}

  /** Runs an action that does not block. Writes its lines even if it throws. */
  public static void run(Runnable action) {
    LogBatch batch = CURRENT.get();
    boolean wasOpen = batch.isOpen;
    batch.isOpen = true;
    try {
      action.run();
    } finally {
      batch.isOpen = wasOpen;
      batch.writeLines();
    }
  }

  private void writeLines() {
    if (lines.size() > 0) {
      System.err.writeBytes(lines.toByteArray());
      System.err.flush();
      lines.reset();
    }
  }

  /** Appends events to standard error, or to the calling thread's open batch. */
  static final class Appender extends ConsoleAppender<ILoggingEvent> {
    @Override
    protected void subAppend(ILoggingEvent event) {
      LogBatch batch = CURRENT.get();
      if (!batch.isOpen) {
        super.subAppend(event);
        return;
      }
      batch.lines.writeBytes(getEncoder().encode(event));
      if (batch.lines.size() >= BUFFER_BYTES_MAX) {
        batch.writeLines();
      }
    }
  }
}
