package bindery.routes;

import bindery.metric.CallbackMetrics;
import bindery.metric.LogMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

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
    LogMetrics.register(metrics);

    metrics.gauge(
        "kept",
        "Routes to delegated prefixes that are installed in the kernel.",
        () -> plan.stats().routes());
    metrics.gauge(
        "addresses",
        "Host routes to leased addresses that are installed in the kernel. With --addresses, they"
            + " count as routes to prefixes instead.",
        () -> plan.stats().addresses());
    metrics.gauge(
        "wanted",
        "Routes to delegated prefixes that should be installed in the kernel.",
        () -> plan.stats().wanted());
    metrics.gauge(
        "taken",
        "Delegated prefixes with a conflicting route that was added manually or by another"
            + " program.",
        () -> plan.stats().conflicts());
    metrics.gauge(
        "left_out",
        "Delegated prefixes that get no route; the log has the reasons.",
        delegations::skippedCount);
    metrics.gauge(
        "failing",
        "Routes that are missing because the kernel refused to install them.",
        () -> plan.stats().failing());
    metrics.gauge(
        "held_back",
        "Routes that were missing from the last full answer, but are kept because removing them"
            + " would exceed --remove-limit.",
        () -> plan.stats().heldBack());
    metrics.counter("added", "Routes added to the kernel.", () -> (double) plan.stats().added());
    metrics.counter(
        "replaced",
        "Routes whose next hop, interface or expiry time was changed.",
        () -> (double) plan.stats().replaced());
    metrics.counter(
        "removed", "Routes removed from the kernel.", () -> (double) plan.stats().removed());
    metrics.counter(
        "refused", "Route changes that the kernel refused.", () -> (double) plan.stats().refused());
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
