package bindery.admin;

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
        .help("The node and its program.")
        .labelNames("node", "version")
        .register(registry)
        .addLabelValues(node, version);
    CallbackMetrics own = new CallbackMetrics(registry, "bindery_");
    own.gauge(
        "ready",
        "1 if this node can serve, else 0: as /readyz says.",
        () -> readiness.isReady() ? 1 : 0);
    own.gauges(
        "health_check",
        "What each check of /readyz found: 0 well, 1 to be seen to, 2 failed.",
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
