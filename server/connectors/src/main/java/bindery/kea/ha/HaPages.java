package bindery.kea.ha;

import bindery.http.PageResponse;
import bindery.metric.PrometheusTextFormatter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Provides the HA connector's read-only HTTP pages. Thread-safe. */
record HaPages(
    PrometheusRegistry registry,
    HaMaintenanceLoop maintenanceLoop,
    ReconciliationReporter reconciliations,
    GapTracker gaps) {

  /** Returns the page with this path, if there is one. */
  Optional<PageResponse> find(String path) {
    return switch (path) {
      case "/metrics" ->
          Optional.of(
              new PageResponse(
                  PageResponse.OK,
                  PrometheusTextFormatter.CONTENT_TYPE,
                  PrometheusTextFormatter.format(registry.scrape())));
      case "/status" -> Optional.of(PageResponse.text(PageResponse.OK, status()));
      default -> Optional.empty();
    };
  }

  private String status() {
    return reconciliations.text()
        + "next reconciliation: "
        + maintenanceLoop.describeNext()
        + "\ngap: "
        + gaps.currentGap()
            .map(
                gap -> "since " + gap.since().truncatedTo(ChronoUnit.SECONDS) + ": " + gap.reason())
            .orElse("none")
        + "\n";
  }
}
