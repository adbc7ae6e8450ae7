package bindery.feeder;

import bindery.util.DurationText;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.OptionalDouble;

/**
 * Computes the rate of an import and its time left from the last 30 seconds, so that a slow start
 * or a pause does not distort them for long. Not thread-safe.
 */
public final class ProgressEstimate {
  /** How often a long import reports its progress in a log. */
  public static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

  private static final long WINDOW_NANOS = Duration.ofSeconds(30).toNanos();

  private final Deque<Sample> samples = new ArrayDeque<>();

  private record Sample(long nanos, long lines, double share) {}

  /** Starts at a time of {@link System#nanoTime}, with nothing done. */
  public ProgressEstimate(long startNanos) {
    samples.add(new Sample(startNanos, 0, 0));
  }

  /**
   * Records the progress and describes it, for example as {@code 900,000 lines, 30,000/s, 45%, 37s
   * left}.
   *
   * @param lines the lines that are done
   * @param share the share of the input that is done, 0..1; empty if its size is unknown
   */
  public String update(long nanos, long lines, OptionalDouble share) {
    // The base is the newest sample that is at least a window old, or else the first.
    Sample base = samples.remove();
    while (!samples.isEmpty() && nanos - samples.element().nanos() >= WINDOW_NANOS) {
      base = samples.remove();
    }
    samples.addFirst(base);
    samples.add(new Sample(nanos, lines, share.orElse(0)));
    double seconds = Math.max(1e-3, (nanos - base.nanos()) / 1e9);
    String text =
        String.format(Locale.ROOT, "%,d lines, %,.0f/s", lines, (lines - base.lines()) / seconds);
    if (share.isEmpty()) {
      return text;
    }
    double done = share.getAsDouble();
    text += ", " + (int) (100 * done) + "%";
    return lines > base.lines() && done > base.share()
        ? text
            + ", "
            + DurationText.format(Math.round(seconds * (1 - done) / (done - base.share())))
            + " left"
        : text;
  }
}
