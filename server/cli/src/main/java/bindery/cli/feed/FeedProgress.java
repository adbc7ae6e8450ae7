package bindery.cli.feed;

import bindery.command.ProgressLine;
import bindery.feeder.EntryCounter;
import bindery.feeder.FeedInput;
import bindery.feeder.ProgressEstimate;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.OptionalDouble;

/** Shows a feed's rate and time left until closed, as a bar on a terminal or as log lines. */
final class FeedProgress implements AutoCloseable {
  private static final int BAR_WIDTH = 20;

  private final FeedInput input;
  private final boolean terminal;
  private final ProgressEstimate estimate;
  private final ProgressLine line;

  /** Creates a display, not yet started, for a feed that began at that {@link System#nanoTime}. */
  FeedProgress(
      PrintWriter err, boolean terminal, FeedInput input, EntryCounter tracker, long startNanos) {
    this.input = input;
    this.terminal = terminal;
    estimate = new ProgressEstimate(startNanos);
    line = new ProgressLine(err, terminal, () -> format(tracker.counts(), System.nanoTime()));
  }

  /** Starts drawing, or without a terminal, printing a line after each interval. */
  void start(Duration logInterval) {
    if (terminal) {
      line.start();
    } else {
      line.startLogging(logInterval);
    }
  }

  /** Called by one thread at a time. */
  String format(EntryCounter.Counts counts, long nanos) {
    long done = counts.read() - counts.waiting();
    OptionalDouble share = input.shareRead();
    if (share.isEmpty()) {
      return (terminal ? "" : "progress: ") + estimate.update(nanos, done, share);
    }
    double shareDone = share.getAsDouble() * done / Math.max(1, counts.read());
    int filled = (int) (shareDone * BAR_WIDTH);
    return (terminal
            ? "[" + "#".repeat(filled) + " ".repeat(BAR_WIDTH - filled) + "] "
            : "progress: ")
        + estimate.update(nanos, done, OptionalDouble.of(shareDone));
  }

  @Override
  public void close() {
    line.close();
  }
}
