package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.console.MetricHistory.Series;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the sampling and retention of the status page's time series. */
final class MetricHistoryTest {
  private final AtomicLong metric = new AtomicLong();
  private final Series gauge = Series.gauge("a level", "ms", metric::get);
  private final Series rate = Series.rate("a rate", "entries/s", metric::get);

  private static void sample(MetricHistory history, int times) {
    for (int i = 0; i < times; i++) {
      history.sample();
    }
  }

  @Test
  void gauge_recordsValuesOldestFirst() {
    try (MetricHistory history = new MetricHistory(List.of(gauge))) {
      for (long value : new long[] {7, 3, 5}) {
        metric.set(value);
        history.sample();
      }
      assertThat(history.series().get(0).title()).isEqualTo("a level");
      assertThat(gauge.values()).containsExactly(7.0, 3.0, 5.0);
    }
  }

  @Test
  void rate_fromTheSecondSample_isTheIncreasePerSecond() {
    try (MetricHistory history = new MetricHistory(List.of(rate))) {
      metric.set(1_000_000);
      history.sample();
      assertThat(rate.values()).isEmpty();

      metric.addAndGet(50L * MetricHistory.INTERVAL_SECONDS);
      history.sample();
      history.sample();
      assertThat(rate.values()).containsExactly(50.0, 0.0);
    }
  }

  @Test
  void rate_counterReset_isZero() {
    try (MetricHistory history = new MetricHistory(List.of(rate))) {
      metric.set(1_000);
      history.sample();
      metric.set(10);
      history.sample();
      metric.set(10 + 2L * MetricHistory.INTERVAL_SECONDS);
      history.sample();
      assertThat(rate.values()).containsExactly(0.0, 2.0);
    }
  }

  @Test
  void values_afterMoreThanAnHour_coverTheLastHour() {
    try (MetricHistory history = new MetricHistory(List.of(gauge))) {
      sample(history, 10);
      metric.set(1);
      sample(history, MetricHistory.SAMPLES_MAX - 1);
      assertThat(gauge.values()).hasSize(MetricHistory.SAMPLES_MAX).startsWith(0.0, 1.0);
      sample(history, 1);
      assertThat(gauge.values()).hasSize(MetricHistory.SAMPLES_MAX).containsOnly(1.0);
    }
  }

  @Test
  void sample_oneMetricThrows_stillSamplesTheOthers() {
    Series broken =
        Series.gauge(
            "broken",
            "ms",
            () -> {
              throw new IllegalStateException("closed");
            });
    try (MetricHistory history = new MetricHistory(List.of(broken, gauge))) {
      sample(history, 2);
      assertThat(broken.values()).isEmpty();
      assertThat(gauge.values()).hasSize(2);
    }
  }
}
