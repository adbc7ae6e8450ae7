package bindery.command;

import bindery.base.BackgroundRunner;
import bindery.base.VisibleText;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.Supplier;

/** Redraws a progress line on the terminal twice a second until closed. */
public final class ProgressLine implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMillis(500);
  private static final String CLEAR_LINE = "\r\033[K";

  private final PrintWriter err; // unescaped, for CLEAR_LINE
  private final boolean terminal;
  private final Supplier<String> text;
  private final BackgroundRunner runner = new BackgroundRunner("progress");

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
      runner.repeat("progress-line", PERIOD, PERIOD, this::draw);
    }
  }

  /** Prints the text as a permanent line after each interval, for output that goes to a log. */
  public void startLogging(Duration interval) {
    runner.repeat("progress-log", interval, interval, this::log);
  }

  private synchronized void log() {
    if (!runner.isClosed()) {
      printAbove(text.get());
    }
  }

  private synchronized void draw() {
    if (!runner.isClosed()) {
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
    runner.close();
    if (terminal) {
      err.print(CLEAR_LINE);
      err.flush();
    }
  }
}
