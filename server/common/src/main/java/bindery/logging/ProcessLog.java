package bindery.logging;

import bindery.base.VisibleText;
import bindery.util.DaemonThreads;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.BasicMarkerFactory;

/**
 * Owns this process's standard error, for both log events and printed messages. A short command
 * writes directly. A service calls {@link #startQueue}, after which no thread waits for the reader.
 * Thread-safe.
 */
public final class ProcessLog {
  /** Marks the audit line of a leasequery or a refused request, which a full queue drops first. */
  public static final Marker QUERY = new BasicMarkerFactory().getMarker("query");

  private static final long QUEUE_BYTES_MAX = 32 << 20;
  private static final int HEAP_PER_QUEUE = 16;
  private static final int PARTIAL_LINE_BYTES_MAX = 64 << 10;
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration AUDIT_TIMEOUT = Duration.ofMillis(200);
  private static final LogQueue QUEUE =
      new LogQueue(Math.min(QUEUE_BYTES_MAX, Runtime.getRuntime().maxMemory() / HEAP_PER_QUEUE));

  private static volatile @Nullable PrintStream original;
  private static volatile boolean isJournal;
  private static volatile boolean isQueued;

  private ProcessLog() {}

  /** Replaces {@code System.err}. Call it before any code keeps a reference to that stream. */
  static synchronized void install() {
    if (original == null) {
      original = System.err;
      isJournal =
          JournalPriority.isJournal(Path.of("/proc/self/fd/2"), System.getenv("JOURNAL_STREAM"));
      System.setErr(new PrintStream(new PrintedMessages(), true, Charset.defaultCharset()));
    }
  }

  /** Queues all further output. Does nothing unless {@link LogbackProvider} was installed. */
  public static synchronized void startQueue() {
    if (original == null || isQueued) {
      return;
    }
    try {
      Runtime.getRuntime()
          .addShutdownHook(new Thread(() -> QUEUE.flush(EXIT_TIMEOUT), "flush-log"));
    } catch (IllegalStateException e) {
      return; // shutdown has already begun
    }
    new DaemonThreads("log")
        .newThread(
            () ->
                QUEUE.writeTo(new FileOutputStream(FileDescriptor.err), ProcessLog::reportDropped))
        .start();
    isQueued = true;
  }

  private static void reportDropped(long count) {
    Logger logger = LoggerFactory.getLogger(ProcessLog.class);
    logger.warn(
        "event=log_lines_dropped count={} standard error was blocked or could not be written;"
            + " check the log's reader and disk",
        count);
  }

  /**
   * Runs a log statement, and returns false if its line may have been dropped. Waits briefly for
   * the write, so that a process that is killed next leaves the line. Not for network threads.
   */
  public static boolean tryLog(Runnable statement) {
    long dropped = QUEUE.droppedOthers();
    statement.run();
    if (QUEUE.droppedOthers() != dropped) {
      return false;
    }
    QUEUE.flush(AUDIT_TIMEOUT);
    return true;
  }

  /** Waits up to 5 s for the queued lines, and ends the process without shutdown hooks. */
  public static void flushAndHalt(int exitCode) {
    try {
      QUEUE.flush(EXIT_TIMEOUT);
    } finally {
      Runtime.getRuntime().halt(exitCode);
    }
  }

  /**
   * Runs log statements and ends the process without shutdown hooks, even if the logger or the
   * queue is deadlocked or standard error is blocked. Takes at most 10 s.
   *
   * @param fallback lines that are written directly, as plain text, if the log has not written the
   *     statements within 5 s
   */
  public static void logAndHalt(Runnable statements, List<String> fallback, int exitCode) {
    try {
      if (!succeedsInTime(() -> logAndFlush(statements))) {
        var unused = succeedsInTime(() -> writeDirectly(fallback));
      }
    } finally {
      Runtime.getRuntime().halt(exitCode);
    }
  }

  private static boolean logAndFlush(Runnable statements) {
    long dropped = QUEUE.droppedOthers();
    statements.run();
    return QUEUE.flush(EXIT_TIMEOUT) && QUEUE.droppedOthers() == dropped;
  }

  // Uses a new stream, because a deadlocked thread may hold the lock of System.err.
  private static boolean writeDirectly(List<String> lines) throws IOException {
    OutputStream err = new FileOutputStream(FileDescriptor.err);
    for (String line : lines) {
      byte[] text = ("Error: " + VisibleText.of(line) + "\n").getBytes(Charset.defaultCharset());
      err.write(isJournal ? JournalPriority.mark(text, Level.ERROR) : text);
    }
    return true;
  }

  /** Runs a step on a new thread, which is abandoned if it blocks. */
  private static boolean succeedsInTime(Callable<Boolean> step) {
    FutureTask<Boolean> result = new FutureTask<>(step);
    new DaemonThreads("last-log").newThread(result).start();
    try {
      return result.get(EXIT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      return false; // a restored interrupt would end the wait for the next step too
    }
  }

  public static long droppedQueryLines() {
    return QUEUE.droppedQueries();
  }

  public static long droppedOtherLines() {
    return QUEUE.droppedOthers();
  }

  static boolean isQueued() {
    return isQueued;
  }

  static void emit(byte[] text, Level level, boolean isQuery) {
    byte[] marked = isJournal ? JournalPriority.mark(text, level) : text;
    if (isQueued) {
      QUEUE.add(marked, isQuery);
    } else {
      PrintStream installed = original;
      PrintStream direct = installed == null ? System.err : installed;
      direct.writeBytes(marked);
      direct.flush();
    }
  }

  /** Encodes each event on the thread that logs it. */
  static final class Appender extends ConsoleAppender<ILoggingEvent> {
    @Override
    protected void subAppend(ILoggingEvent event) {
      List<Marker> markers = event.getMarkerList();
      emit(
          getEncoder().encode(event), event.getLevel(), markers != null && markers.contains(QUERY));
    }
  }

  /** Receives what is printed to {@code System.err}, under that stream's lock. */
  private static final class PrintedMessages extends OutputStream {
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      pending.write(bytes, offset, length);
      boolean endsLine = length > 0 && bytes[offset + length - 1] == '\n';
      // The prompts and progress lines of short commands have no line break.
      if (endsLine || !isQueued || pending.size() >= PARTIAL_LINE_BYTES_MAX) {
        byte[] text = pending.toByteArray();
        pending.reset();
        emit(text, JournalPriority.levelOf(text), false);
      }
    }
  }
}
