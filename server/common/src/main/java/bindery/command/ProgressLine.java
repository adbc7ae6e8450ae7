package bindery.command;

import bindery.base.DaemonThreads;
import bindery.model.VisibleText;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Redraws a progress line on the terminal twice a second until closed. */
public final class ProgressLine implements AutoCloseable {
  private static final long PERIOD_MILLIS = 500;
  private static final String CLEAR_LINE = "\r\033[K";

  private final PrintWriter err; // unescaped, for CLEAR_LINE
  private final boolean terminal;
  private final Supplier<String> text;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(new DaemonThreads("progress"));

  /**
   * Creates a line that is not drawn until started.
   *
   * @param terminal false disables drawing
   * @param text supplies the current text without a line break; called on a timer thread
   */
  public ProgressLine(PrintWriter err, boolean terminal, Supplier<String> text) {
    this.err = EscapingWriter.wrap(err).raw();
    this.terminal = terminal;
    this.text = text;
  }

  public void start() {
    if (terminal) {
      var unused =
          timer.scheduleAtFixedRate(
              this::draw, PERIOD_MILLIS, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Prints the text as a permanent line after each interval, for output that goes to a log. */
  public void startLogging(Duration interval) {
    long nanos = interval.toNanos();
    var unused = timer.scheduleWithFixedDelay(this::log, nanos, nanos, TimeUnit.NANOSECONDS);
  }

  private synchronized void log() {
    if (!timer.isShutdown()) {
      printAbove(text.get());
    }
  }

  private synchronized void draw() {
    if (!timer.isShutdown()) {
      err.print(CLEAR_LINE + VisibleText.of(text.get()));
      err.flush();
    }
  }

  /** Prints a permanent line above the progress line. Thread-safe. */
  public synchronized void printAbove(String line) {
    err.println((terminal ? CLEAR_LINE : "") + VisibleText.of(line));
    err.flush();
  }

  @Override
  public synchronized void close() {
    timer.shutdown();
    if (terminal) {
      err.print(CLEAR_LINE);
      err.flush();
    }
  }
}
