package bindery.routes;

import bindery.metric.CallbackMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/** Registers the {@code bindery_routes_*} Prometheus metrics of a relay's route service. */
final class RouteMetrics {
  private RouteMetrics() {}

  static void register(
      PrometheusRegistry registry,
      RoutePlan plan,
      DelegationTracker delegations,
      DoubleSupplier subscribedCount,
      BooleanSupplier isKernelFailing) {
    CallbackMetrics metrics = new CallbackMetrics(registry, "bindery_routes_");
    Function<Function<RoutePlan.Stats, Number>, Double> read =
        stat -> stat.apply(plan.stats()).doubleValue();
    metrics.gauge(
        "kept",
        "Routes to delegated prefixes that are installed in the kernel.",
        () -> read.apply(RoutePlan.Stats::routes));
    metrics.gauge(
        "wanted",
        "Routes to delegated prefixes that should be installed in the kernel.",
        () -> read.apply(RoutePlan.Stats::wanted));
    metrics.gauge(
        "taken",
        "Delegated prefixes with a conflicting route that was added manually or by another"
            + " program.",
        () -> read.apply(RoutePlan.Stats::conflicts));
    metrics.gauge(
        "left_out",
        "Delegated prefixes that get no route; the log has the reasons.",
        delegations::skippedCount);
    metrics.gauge(
        "failing",
        "Routes that are missing because the kernel refused to install them.",
        () -> read.apply(RoutePlan.Stats::failing));
    metrics.gauge(
        "held_back",
        "Routes that were missing from the last full answer, but are kept because removing them"
            + " would exceed --remove-limit.",
        () -> read.apply(RoutePlan.Stats::heldBack));
    metrics.counter(
        "added", "Routes added to the kernel.", () -> read.apply(RoutePlan.Stats::added));
    metrics.counter(
        "replaced",
        "Routes whose next hop, interface or expiry time was changed.",
        () -> read.apply(RoutePlan.Stats::replaced));
    metrics.counter(
        "removed", "Routes removed from the kernel.", () -> read.apply(RoutePlan.Stats::removed));
    metrics.counter(
        "refused",
        "Route changes that the kernel refused.",
        () -> read.apply(RoutePlan.Stats::refused));
    metrics.gauge(
        "answered",
        "1 if a leasequery server answers this relay's queries, 0 otherwise.",
        () -> delegations.unavailableReason().isEmpty() ? 1 : 0);
    metrics.gauge(
        "kernel_failing",
        "1 if the kernel's routes cannot be read or changed, 0 otherwise.",
        () -> isKernelFailing.getAsBoolean() ? 1 : 0);
    metrics.gauge(
        "followed",
        "Links and relay-IDs with a working active leasequery subscription.",
        subscribedCount);
    metrics.gauge(
        "answer_age_seconds",
        "Seconds since the last full query of all links and relay-IDs was answered.",
        delegations::ageSeconds);
  }
}
