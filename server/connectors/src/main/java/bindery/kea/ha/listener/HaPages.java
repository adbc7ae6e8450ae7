package bindery.kea.ha.listener;

import bindery.http.PageResponse;
import bindery.kea.ha.reconcile.HaMaintenanceLoop;
import bindery.kea.ha.reconcile.ReconciliationReporter;
import bindery.kea.ha.state.GapTracker;
import bindery.metric.PrometheusTextFormatter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Provides the HA connector's read-only HTTP pages. Thread-safe. */
public record HaPages(
    PrometheusRegistry registry,
    HaMaintenanceLoop maintenanceLoop,
    ReconciliationReporter reconciliations,
    GapTracker gaps) {

  /** Returns the page with this path, if there is one. */
  public Optional<PageResponse> find(String path) {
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
