package bindery.routes;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the shipped alert rules and dashboard with the metrics of the service. */
final class RouteMetricsTest {
  @Test
  void metrics_ofTheAlertRulesAndDashboard_exist() throws IOException {
    RoutePipelineFixture relay = new RoutePipelineFixture(1);
    PrometheusRegistry registry = new PrometheusRegistry();
    RouteMetrics.register(
        registry,
        relay.plan,
        new DelegationTracker(relay.plan, relay.table, () -> {}, () -> 0),
        () -> 0,
        () -> false);
    String rules =
        Files.readString(Checkout.file("deploy", "etc", "prometheus", "alerts.yaml"))
            + Files.readString(Checkout.file("deploy", "etc", "grafana", "bindery.json"));

    List<String> used =
        Pattern.compile("bindery_routes_\\w+")
            .matcher(rules)
            .results()
            .map(MatchResult::group)
            .toList();

    assertThat(used).isNotEmpty();
    assertThat(registry.scrape().stream().map(metric -> metric.getMetadata().getName()))
        .containsAll(used);
  }
}
