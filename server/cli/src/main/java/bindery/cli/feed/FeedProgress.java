package bindery.cli.feed;

import bindery.command.ProgressLine;
import bindery.feeder.FeedInput;
import bindery.feeder.FeedTracker;
import java.io.PrintWriter;
import java.util.Locale;

/** Draws a progress bar for a feed on the terminal until closed. */
final class FeedProgress implements AutoCloseable {
  private static final int BAR_WIDTH = 24;

  private final FeedInput input;
  private final ProgressLine line;

  FeedProgress(PrintWriter err, boolean terminal, FeedInput input, FeedTracker tally) {
    this.input = input;
    long startNanos = System.nanoTime();
    line =
        new ProgressLine(
            err, terminal, () -> format(tally.counts(), System.nanoTime() - startNanos));
  }

  void start() {
    line.start();
  }

  String format(FeedTracker.Counts counts, long nanos) {
    long done = counts.read() - counts.waiting();
    String text =
        String.format(Locale.ROOT, "%,d lines, %,.0f/s", done, done / Math.max(1e-3, nanos / 1e9));
    long total = input.bytesTotal();
    if (total <= 0) {
      return text;
    }
    int filled = (int) Math.min(BAR_WIDTH, input.bytesRead() * BAR_WIDTH / total);
    return "[" + "#".repeat(filled) + " ".repeat(BAR_WIDTH - filled) + "] " + text;
  }

  @Override
  public void close() {
    line.close();
  }
}
