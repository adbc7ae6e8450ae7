package bindery.admin.metrics;

import bindery.admin.health.HealthCheck;
import bindery.admin.health.Readiness;
import bindery.metric.CallbackMetrics;
import bindery.metric.LogMetrics;
import bindery.v1.Problem;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exports a node's version, readiness, health checks and JVM statistics as Prometheus metrics. */
public final class HealthMetrics {
  private static final Logger LOG = LoggerFactory.getLogger(HealthMetrics.class);

  private HealthMetrics() {}

  public static void register(
      PrometheusRegistry registry, String node, String version, Readiness readiness) {
    Info.builder()
        .name("bindery_node_info")
        .help("Name and Bindery version of this node.")
        .labelNames("node", "version")
        .register(registry)
        .addLabelValues(node, version);
    CallbackMetrics own = new CallbackMetrics(registry, "bindery_");
    own.gauge(
        "ready",
        "1 if this node is ready to serve, as reported by /readyz, otherwise 0.",
        () -> readiness.isReady() ? 1 : 0);
    own.gauges(
        "health_check",
        "Result of each /readyz check: 0 OK, 1 warning, 2 failed.",
        List.of("check"),
        callback ->
            readiness
                .checks()
                .forEach(
                    check -> callback.call(gaugeValue(check.verdict()), check.type().label())));
    own.gauges(
        "problem",
        "1 for each problem that bindery health lists. The series is absent otherwise.",
        List.of("check", "problem", "source", "can_cost_routes"),
        callback ->
            problemLabels(readiness.checks())
                .forEach(labels -> callback.call(1, labels.toArray(String[]::new))));
    LogMetrics.register(own);
    try {
      JvmMetrics.builder().register(registry);
    } catch (RuntimeException | LinkageError | InternalError e) {
      // The process metrics, which are registered last, fail if Java cannot find its cgroup.
      LOG.warn(
          "event=process_metrics_missing Java cannot inspect this process, so the process_ metrics"
              + " are missing and the open file limit is not checked: {}; update Java, or set"
              + " BINDERY_JAVA_OPTS=-XX:-UseContainerSupport",
          e.toString());
    }
  }

  // A source can have several problems with one name, and a duplicate series would fail the scrape.
  private static Set<List<String>> problemLabels(List<HealthCheck> checks) {
    Set<List<String>> labels = new LinkedHashSet<>();
    for (HealthCheck check : checks) {
      for (Problem problem : check.problems()) {
        List<String> sources =
            problem.getSourcesCount() == 0 ? List.of("") : problem.getSourcesList();
        for (String source : sources) {
          labels.add(
              List.of(
                  check.type().label(),
                  problem.getName(),
                  source,
                  Boolean.toString(problem.getCanCostRoutes())));
        }
      }
    }
    return labels;
  }

  private static int gaugeValue(HealthCheck.Verdict verdict) {
    return switch (verdict) {
      case OK -> 0;
      case WARNING -> 1;
      case FAILED -> 2;
    };
  }
}
