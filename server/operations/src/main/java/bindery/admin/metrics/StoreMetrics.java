package bindery.admin.metrics;

import bindery.admin.BindingEstimator;
import bindery.admin.JobStatusMapper;
import bindery.admin.health.FeederActivity;
import bindery.admin.health.SourceDiagnostics;
import bindery.admin.health.SourceWarning;
import bindery.log.v1.Job;
import bindery.log.v1.Source;
import bindery.metric.CallbackMetrics;
import bindery.store.StoreView;
import bindery.store.model.SourceObservation;
import bindery.v1.JobStatus;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Exports the store's bindings, sources and jobs as Prometheus metrics, read at scrape time. */
public final class StoreMetrics {
  private final Supplier<StoreView> views;
  private final Supplier<FeederActivity> activity;
  private final CallbackMetrics own;

  private StoreMetrics(
      PrometheusRegistry registry, Supplier<StoreView> views, Supplier<FeederActivity> activity) {
    own = new CallbackMetrics(registry, "bindery_");
    this.views = views;
    this.activity = activity;
  }

  /** Registers the metrics. Closes each view that it gets from {@code views}. */
  public static void register(
      PrometheusRegistry registry, Supplier<StoreView> views, Supplier<FeederActivity> activity) {
    StoreMetrics metrics = new StoreMetrics(registry, views, activity);
    metrics.gauge(
        "cluster_time_seconds",
        "Cluster time (the latest timestamp in the applied Raft log), in Unix seconds.",
        view -> view.clusterTimeMillis() / 1e3);
    metrics.gauge(
        "cluster_time_contradicted",
        "1 if cluster time has jumped ahead of the sources' clocks, so that queries are refused, otherwise 0.",
        view -> view.hasTimeJumped() ? 1 : 0);
    metrics.gauge(
        "data_lost_timestamp_seconds",
        "Cluster time at which the loss of acknowledged updates was last found; 0 if never.",
        view -> view.dataLostMillis() / 1e3);
    metrics.gauge(
        "bindings",
        "Estimated number of stored bindings.",
        view -> (double) BindingEstimator.count(view));
    metrics.gaugeBySource(
        "source_quiet_seconds",
        "Time since the source's last update or heartbeat, in cluster time; NaN if it has sent"
            + " none.",
        (view, source) ->
            source.getLastItemMillis() == 0
                ? Double.NaN
                : Math.max(0, view.clusterTimeMillis() - source.getLastItemMillis()) / 1e3);
    metrics.gaugeBySource(
        "source_silent",
        "1 if the source's feeder should be running but has sent nothing for source-silent-after,"
            + " otherwise 0.",
        (view, source) -> view.isSilent(source) ? 1 : 0);
    metrics.gaugeBySource(
        "source_skew_seconds",
        "The source's clock minus cluster time at its last batch; 0 if it has never reported its"
            + " clock.",
        (view, source) -> source.getSkewMillis() / 1e3);
    metrics.gaugeBySource(
        "source_ahead_exchanges",
        "Exchanges from the source whose client last transaction time (CLT) was ahead of cluster"
            + " time.",
        (view, source) -> (double) source.getAhead());
    metrics.counterBySource(
        "source_puts",
        "Exchanges from the source that granted or renewed a lease, since this node opened its"
            + " store.",
        SourceObservation::puts);
    metrics.counterBySource(
        "source_relayed_puts",
        "Relayed exchanges from the source that granted or renewed a lease, since this node opened"
            + " its store.",
        SourceObservation::relayedPuts);
    metrics.counterBySource(
        "source_unlinked_puts",
        "Leases from the source that matched no link, since this node opened its store.",
        SourceObservation::unlinkedPuts);
    metrics.counterBySource(
        "source_takeovers",
        "Leases that the source assigned while another source had them valid for a different"
            + " client, since this node opened its store.",
        SourceObservation::takeovers);
    metrics.registerFeeders();
    metrics.registerWarnings();
    metrics.registerJobs();
  }

  private interface SourceMetric {
    double read(StoreView view, Source source);
  }

  private void gauge(String name, String help, ToDoubleFunction<StoreView> value) {
    own.gauge(
        name,
        help,
        () -> {
          try (StoreView view = views.get()) {
            return value.applyAsDouble(view);
          }
        });
  }

  private void gaugeBySource(String name, String help, SourceMetric value) {
    own.gauges(
        name,
        help,
        List.of("source"),
        callback -> {
          try (StoreView view = views.get()) {
            view.sources()
                .forEach(source -> callback.call(value.read(view, source), source.getName()));
          }
        });
  }

  private void counterBySource(String name, String help, ToLongFunction<SourceObservation> value) {
    own.counters(
        name,
        help,
        List.of("source"),
        callback -> {
          try (StoreView view = views.get()) {
            for (Source source : view.sources()) {
              callback.call((double) value.applyAsLong(view.observation(source)), source.getName());
            }
          }
        });
  }

  private void registerFeeders() {
    gaugeOfFeeders(
        "source_disconnected",
        "1 if the source has had a long-running feeder and none is connected to any node, otherwise"
            + " 0.",
        (feeders, source) -> feeders.isDisconnected(source) ? 1 : 0);
    gaugeOfFeeders(
        "source_lag_seconds",
        "Age of the updates that the source's slowest feeder is committing; 0 if none reports it.",
        (feeders, source) -> feeders.lagMillis(source).orElse(0) / 1e3);
  }

  private void gaugeOfFeeders(
      String name, String help, ToDoubleBiFunction<FeederActivity, Source> value) {
    own.gauges(
        name,
        help,
        List.of("source"),
        callback -> {
          FeederActivity feeders = activity.get();
          try (StoreView view = views.get()) {
            for (Source source : view.sources()) {
              callback.call(value.applyAsDouble(feeders, source), source.getName());
            }
          }
        });
  }

  private void registerWarnings() {
    own.gauges(
        "source_warning",
        "1 if this warning is active for the source on this node, otherwise 0.",
        List.of("source", "warning"),
        callback -> {
          try (StoreView view = views.get()) {
            List<SourceWarning> found = SourceDiagnostics.warningsFor(view, activity.get());
            for (Source source : view.sources()) {
              for (SourceWarning.Kind kind : SourceWarning.Kind.values()) {
                boolean isActive =
                    found.stream().anyMatch(warning -> warning.matches(kind, source.getName()));
                callback.call(isActive ? 1 : 0, source.getName(), kind.label());
              }
            }
          }
        });
  }

  private void registerJobs() {
    own.gauges(
        "jobs",
        "Unfinished background jobs, by kind. A sweep_held job waits for an operator's approval.",
        List.of("kind"),
        callback -> {
          Map<JobStatus.Kind, Integer> counts = new EnumMap<>(JobStatus.Kind.class);
          for (JobStatus.Kind kind : JobStatus.Kind.values()) {
            if (kind != JobStatus.Kind.KIND_UNSPECIFIED && kind != JobStatus.Kind.UNRECOGNIZED) {
              counts.put(kind, 0);
            }
          }
          try (StoreView view = views.get()) {
            for (Job job : view.jobs()) {
              counts.merge(JobStatusMapper.toProto(job).getKind(), 1, Integer::sum);
            }
          }
          counts.forEach(
              (kind, count) ->
                  callback.call((double) count, kind.toString().toLowerCase(Locale.ROOT)));
        });
  }
}
