package bindery.console;

import bindery.base.BackgroundRunner;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last hour of selected node metrics for the console. A dedicated thread samples them
 * every {@value #INTERVAL_SECONDS} s and keeps {@value #SAMPLES_MAX} values of each.
 */
public final class MetricHistory implements AutoCloseable {
  static final int INTERVAL_SECONDS = 10;
  static final int SAMPLES_MAX = 360;

  private static final Logger LOG = LoggerFactory.getLogger(MetricHistory.class);

  private final List<Series> series;
  private final BackgroundRunner runner = new BackgroundRunner("last-hour");
  private volatile long lastSampleMillis;

  MetricHistory(List<Series> series) {
    this.series = List.copyOf(series);
  }

  /** Starts sampling the series, which may read the store. */
  public static MetricHistory start(List<Series> series) {
    MetricHistory history = new MetricHistory(series);
    history.runner.repeat(
        "metric-history", Duration.ZERO, Duration.ofSeconds(INTERVAL_SECONDS), history::sample);
    return history;
  }

  public static final class Series {
    private final String title;
    private final String unit;
    private final DoubleSupplier source;
    private final boolean isRate;

    @GuardedBy("values") private final Deque<Double> values = new ArrayDeque<>();

    // Confined to the sampling thread; null before the first sample.
    private @Nullable Double previous;

    private Series(String title, String unit, DoubleSupplier source, boolean isRate) {
      this.title = title;
      this.unit = unit;
      this.source = source;
      this.isRate = isRate;
    }

    public static Series gauge(String title, String unit, DoubleSupplier source) {
      return new Series(title, unit, source, false);
    }

    /** Returns a series that records a counter's increase per second. */
    public static Series rate(String title, String unit, DoubleSupplier count) {
      return new Series(title, unit, count, true);
    }

    private void sample() {
      double current = source.getAsDouble();
      Double last = previous;
      previous = current;
      if (isRate && last == null) {
        return;
      }
      // A counter can reset, for example when a checkpoint is installed.
      double value =
          isRate && last != null ? Math.max(0, current - last) / INTERVAL_SECONDS : current;
      synchronized (values) {
        values.addLast(value);
        if (values.size() > SAMPLES_MAX) {
          values.removeFirst();
        }
      }
    }

    String title() {
      return title;
    }

    String unit() {
      return unit;
    }

    /** Returns up to {@value MetricHistory#SAMPLES_MAX} values, oldest first. */
    List<Double> values() {
      synchronized (values) {
        return new ArrayList<>(values);
      }
    }
  }

  void sample() {
    lastSampleMillis = System.currentTimeMillis();
    for (Series metric : series) {
      try {
        metric.sample();
      } catch (RuntimeException e) {
        LOG.debug(
            "event=figure_not_read {} {}; this plot of the console misses one sample",
            metric.title(),
            e.toString());
      }
    }
  }

  /** Returns the time of the newest values, in milliseconds since the epoch. */
  long lastSampleMillis() {
    return lastSampleMillis;
  }

  List<Series> series() {
    return series;
  }

  @Override
  public void close() {
    runner.close();
  }
}
