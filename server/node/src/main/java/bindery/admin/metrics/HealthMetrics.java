package bindery.admin.metrics;

import bindery.admin.health.HealthCheck;
import bindery.admin.health.Readiness;
import bindery.metric.CallbackMetrics;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;

/** Exports a node's version, readiness, health checks and JVM statistics as Prometheus metrics. */
public final class HealthMetrics {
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
    JvmMetrics.builder().register(registry);
  }

  private static int gaugeValue(HealthCheck.Verdict verdict) {
    return switch (verdict) {
      case OK -> 0;
      case WARNING -> 1;
      case FAILED -> 2;
    };
  }
}
