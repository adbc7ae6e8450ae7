package bindery.feeder;

import bindery.http.PageResponse;
import bindery.metric.CallbackMetrics;
import bindery.metric.LogMetrics;
import bindery.metric.PrometheusTextFormatter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Provides the pages {@code /metrics} and {@code /status} of a long-running feeder. The values of
 * all feeders are declared here. A feeder adds its own metrics to the {@link #registry}, and its
 * own lines with {@link #setDetails}. Thread-safe.
 */
public final class FeederPages {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final CallbackMetrics metrics;
  private final List<Supplier<String>> lines = new ArrayList<>();
  private volatile Supplier<String> details = () -> "";

  /**
   * Declares the values.
   *
   * @param serverType names the DHCP server in the metrics' prefix, such as {@code kea}
   */
  FeederPages(
      String serverType,
      CoverageState state,
      ItemTracker items,
      FeederNameGuard guard,
      InstantSource clock) {
    metrics = new CallbackMetrics(registry, "bindery_" + serverType + "_");
    LogMetrics.register(metrics);
    GapTracker gaps = state.gaps();

    lines.add(() -> "gap: " + gaps.currentGap().map(FeederPages::describe).orElse("none"));
    metrics.gauge(
        "gap_seconds",
        "Seconds since lease updates may first have been missed; 0 once a resync has repaired the"
            + " gap.",
        () ->
            gaps.currentGap()
                .map(gap -> (clock.millis() - gap.since().toEpochMilli()) / 1e3)
                .orElse(0.0));
    lines.add(() -> "role: " + describeRole(guard));
    lines.add(() -> "lag: " + items.lagMillis() + " ms");
    metrics.gauge(
        "lag_seconds",
        "Age of the lease updates that are being committed, including their wait before the feeder.",
        () -> items.lagMillis() / 1e3);

    counter("gaps", "Number of times that lease updates may have been missed.", gaps::gapCount);
    counter("resyncs", "Resyncs that the feeder has begun.", state.resyncs()::count);
    counter(
        "accepted_updates",
        "Lease updates that the cluster has stored, including those of resyncs.",
        () -> items.totals().accepted());
    counter(
        "known_updates",
        "Lease updates for which the cluster already had the same or newer data.",
        () -> items.totals().stale());
    counter(
        "rejected_updates",
        "Lease updates that the cluster has rejected.",
        () -> items.totals().rejected());
  }

  /** Shows a counter on both pages. */
  private void counter(String name, String help, LongSupplier value) {
    metrics.counter(name, help, () -> (double) value.getAsLong());
    lines.add(() -> name.replace('_', ' ') + ": " + value.getAsLong());
  }

  private static String describe(GapTracker.Gap gap) {
    return "since " + gap.since().truncatedTo(ChronoUnit.SECONDS) + ": " + gap.reason();
  }

  private static String describeRole(FeederNameGuard guard) {
    if (guard.holdsName()) {
      return "owner of its name";
    }
    if (guard.isGuest()) {
      return "guest, because another program uses its name";
    }
    return guard.isWaiting() ? "waits, because another program uses its name" : "starting";
  }

  public PrometheusRegistry registry() {
    return registry;
  }

  /** Sets the first lines of the status page. Each ends with a line feed. */
  public void setDetails(Supplier<String> text) {
    details = text;
  }

  /** Returns the page with this path, if there is one. */
  public Optional<PageResponse> findPage(String path) {
    return switch (path) {
      case "/metrics" ->
          Optional.of(
              new PageResponse(
                  PageResponse.OK,
                  PrometheusTextFormatter.CONTENT_TYPE,
                  PrometheusTextFormatter.format(registry.scrape())));
      case "/status" -> Optional.of(PageResponse.text(PageResponse.OK, text()));
      default -> Optional.empty();
    };
  }

  private String text() {
    return lines.stream().map(Supplier::get).collect(Collectors.joining("\n", details.get(), "\n"));
  }
}
