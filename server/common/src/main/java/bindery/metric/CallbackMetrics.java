package bindery.metric;

import bindery.base.Timings;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/**
 * Registers Prometheus metrics that share a name prefix and read their values from callbacks at
 * scrape time. Callbacks may run on any thread, also concurrently.
 */
public final class CallbackMetrics {
  private final PrometheusRegistry registry;
  private final String prefix;

  public CallbackMetrics(PrometheusRegistry registry, String prefix) {
    this.registry = registry;
    this.prefix = prefix;
  }

  /** Registers a counter, appending {@code _total} to its name. */
  public void counter(String name, String help, DoubleSupplier value) {
    counters(name, help, List.of(), callback -> callback.call(value.getAsDouble()));
  }

  /** Registers a counter whose callback reports one value for each set of label values. */
  public void counters(
      String name,
      String help,
      List<String> labels,
      Consumer<CounterWithCallback.Callback> values) {
    CounterWithCallback.builder()
        .name(prefix + name + "_total")
        .help(help)
        .labelNames(labels.toArray(String[]::new))
        .callback(values)
        .register(registry);
  }

  /** Registers a gauge. The supplier returns NaN if there is no value. */
  public void gauge(String name, String help, DoubleSupplier value) {
    gauges(name, help, List.of(), callback -> callback.call(value.getAsDouble()));
  }

  /** Registers a gauge with labels. The callback reports one value for each set of label values. */
  public void gauges(
      String name, String help, List<String> labels, Consumer<GaugeWithCallback.Callback> values) {
    GaugeWithCallback.builder()
        .name(prefix + name)
        .help(help)
        .labelNames(labels.toArray(String[]::new))
        .callback(values)
        .register(registry);
  }

  /** Registers a histogram of durations. Its name must end in {@code _seconds}. */
  public void timings(String name, String help, Timings timings) {
    registry.register(new TimingsCollector(prefix + name, help, timings));
  }
}
