package bindery.routes;

import bindery.metric.ReadMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/** The metrics of a relay's routes. */
final class RouteMetrics {
  private RouteMetrics() {}

  /**
   * Registers them.
   *
   * @param followed how many queries servers tell the changes of
   */
  static void register(
      PrometheusRegistry registry,
      RoutePlan plan,
      Delegations delegations,
      DoubleSupplier followed) {
    ReadMetrics metrics = new ReadMetrics(registry, "bindery_routes_");
    Function<Function<RoutePlan.Figures, Number>, Double> read =
        figure -> figure.apply(plan.figures()).doubleValue();
    metrics.gauge(
        "kept",
        "Routes to delegated prefixes that the kernel has.",
        () -> read.apply(RoutePlan.Figures::routes));
    metrics.gauge(
        "wanted",
        "Routes to delegated prefixes that the kernel should have.",
        () -> read.apply(RoutePlan.Figures::wanted));
    metrics.gauge(
        "taken",
        "Delegated prefixes for which somebody else has a route that leads elsewhere.",
        () -> read.apply(RoutePlan.Figures::taken));
    metrics.gauge(
        "left_out",
        "Delegated prefixes that get no route; the log has the reasons.",
        delegations::leftOut);
    metrics.gauge(
        "failing",
        "Routes that are missing because the kernel refuses them.",
        () -> read.apply(RoutePlan.Figures::failing));
    metrics.gauge(
        "held_back",
        "Routes that the last whole answer did not have, and that stay since they are too many.",
        () -> read.apply(RoutePlan.Figures::heldBack));
    metrics.counter("added", "Routes set.", () -> read.apply(RoutePlan.Figures::added));
    metrics.counter(
        "replaced",
        "Routes that were led elsewhere, or given another end.",
        () -> read.apply(RoutePlan.Figures::replaced));
    metrics.counter("removed", "Routes removed.", () -> read.apply(RoutePlan.Figures::removed));
    metrics.counter(
        "refused",
        "Changes of routes that the kernel refused.",
        () -> read.apply(RoutePlan.Figures::refused));
    metrics.gauge(
        "answered",
        "Whether a server tells of delegations.",
        () -> delegations.awayReason().isEmpty() ? 1 : 0);
    metrics.gauge(
        "followed",
        "Links and relay-IDs of which a server tells each change as it happens.",
        followed);
    metrics.gauge(
        "answer_age_seconds",
        "How long ago a server told all delegations last.",
        delegations::ageSeconds);
  }
}
