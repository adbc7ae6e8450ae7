package bindery.routes;

import bindery.metric.CallbackMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/** Registers the {@code bindery_routes_*} Prometheus metrics of a relay's route service. */
final class RouteMetrics {
  private RouteMetrics() {}

  static void register(
      PrometheusRegistry registry,
      RoutePlan plan,
      DelegationTracker delegations,
      DoubleSupplier subscribedCount) {
    CallbackMetrics metrics = new CallbackMetrics(registry, "bindery_routes_");
    Function<Function<RoutePlan.Stats, Number>, Double> read =
        stat -> stat.apply(plan.stats()).doubleValue();
    metrics.gauge(
        "kept",
        "Routes to delegated prefixes that the kernel has.",
        () -> read.apply(RoutePlan.Stats::routes));
    metrics.gauge(
        "wanted",
        "Routes to delegated prefixes that the kernel should have.",
        () -> read.apply(RoutePlan.Stats::wanted));
    metrics.gauge(
        "taken",
        "Delegated prefixes for which somebody else has a route that leads elsewhere.",
        () -> read.apply(RoutePlan.Stats::conflicts));
    metrics.gauge(
        "left_out",
        "Delegated prefixes that get no route; the log has the reasons.",
        delegations::skippedCount);
    metrics.gauge(
        "failing",
        "Routes that are missing because the kernel refuses them.",
        () -> read.apply(RoutePlan.Stats::failing));
    metrics.gauge(
        "held_back",
        "Routes that the last whole answer did not have, and that stay since they are too many.",
        () -> read.apply(RoutePlan.Stats::heldBack));
    metrics.counter("added", "Routes set.", () -> read.apply(RoutePlan.Stats::added));
    metrics.counter(
        "replaced",
        "Routes that were led elsewhere, or given another end.",
        () -> read.apply(RoutePlan.Stats::replaced));
    metrics.counter("removed", "Routes removed.", () -> read.apply(RoutePlan.Stats::removed));
    metrics.counter(
        "refused",
        "Changes of routes that the kernel refused.",
        () -> read.apply(RoutePlan.Stats::refused));
    metrics.gauge(
        "answered",
        "Whether a server tells of delegations.",
        () -> delegations.unavailableReason().isEmpty() ? 1 : 0);
    metrics.gauge(
        "followed",
        "Links and relay-IDs of which a server tells each change as it happens.",
        subscribedCount);
    metrics.gauge(
        "answer_age_seconds",
        "How long ago a server told all delegations last.",
        delegations::ageSeconds);
  }
}
