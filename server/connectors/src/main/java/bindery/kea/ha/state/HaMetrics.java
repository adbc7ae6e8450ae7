package bindery.kea.ha.state;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Instant;
import java.util.List;

/** Registers and updates the Prometheus metrics of the Kea HA feeder. Thread-safe. */
public final class HaMetrics {

  private static final String UPDATED = "updated";
  private static final String REMOVED = "removed";

  private final PrometheusRegistry registry;
  private final Counter requests;
  private final Counter leases;
  private final Counter commitWaits;
  private final Counter reconciliations;
  private final Counter rechecks;
  private final Counter unreported;
  private final Counter corrected;
  private final Gauge lastEnded;
  private final Gauge lastFailed;
  private final Gauge lastCorrected;
  private final Gauge keaUp;
  private final Gauge unreachableServers;
  private final Gauge keaSkew;

  public HaMetrics(PrometheusRegistry registry) {
    this.registry = registry;
    requests =
        counter("bindery_kea_requests", "Requests received from Kea, by command.", "command");
    leases =
        counter(
            "bindery_kea_leases",
            "Leases reported by Kea, by outcome: committed, late (not committed when a waiting"
                + " response timed out, or when the feed session ended), not_taken (the feed was full or"
                + " disconnected), rejected.",
            "outcome");
    commitWaits =
        counter(
            "bindery_kea_commit_waits",
            "Updates from Kea whose response was set to wait for the commit.");
    reconciliations =
        counter(
            "bindery_kea_reconciliations",
            "Reconciliations of all leases with Kea, by outcome.",
            "outcome");
    rechecks =
        counter(
            "bindery_kea_rechecks",
            "Lookups of single leases in Kea, because the cluster may have a wrong version.");
    unreported =
        counter(
            "bindery_kea_unreported_leases",
            "Leases that Kea granted without sending an update, found by reconciliation.");
    corrected =
        counter(
            "bindery_kea_corrected_leases",
            "Leases that reconciliations corrected, by change: updated (added or changed), removed.",
            "change");
    lastEnded =
        gauge(
            "bindery_kea_last_reconciliation_timestamp_seconds",
            "Unix time at which the last reconciliation ended; 0 if none has since startup.");
    lastFailed =
        gauge(
            "bindery_kea_last_reconciliation_failed",
            "1 if the last reconciliation was not complete and so removed no leases, otherwise 0.");
    lastCorrected =
        gauge(
            "bindery_kea_last_reconciliation_corrected_leases",
            "Leases that the last reconciliation corrected, by change: updated (added or changed),"
                + " removed (NaN until the cluster has counted them).",
            "change");
    for (String change : List.of(UPDATED, REMOVED)) {
      corrected.initLabelValues(change);
      lastCorrected.initLabelValues(change);
    }
    unreachableServers =
        gauge(
            "bindery_kea_unreachable_servers",
            "Kea servers that cannot be read and may hold leases that no other server has.");
    keaUp =
        gauge(
            "bindery_kea_up",
            "1 if a Kea server responded to the last poll and is serving clients, otherwise 0.");
    keaSkew =
        gauge("bindery_kea_clock_skew_seconds", "Kea's clock minus this host's clock, in seconds.");
  }

  private Counter counter(String name, String help, String... labels) {
    return Counter.builder().name(name).help(help).labelNames(labels).register(registry);
  }

  private Gauge gauge(String name, String help, String... labels) {
    return Gauge.builder().name(name).help(help).labelNames(labels).register(registry);
  }

  public void countCommitWait() {
    commitWaits.inc();
  }

  public void countRequest(String command) {
    requests.labelValues(command).inc();
  }

  /** Returns how many lease updates Kea has sent. */
  public long leaseUpdates() {
    return requests.collect().getDataPoints().stream()
        .filter(point -> "lease6-bulk-apply".equals(point.getLabels().get("command")))
        .mapToLong(point -> (long) point.getValue())
        .sum();
  }

  public void countLeases(String outcome, long count) {
    leases.labelValues(outcome).inc(count);
  }

  public void recordReconciliation(
      String outcome, boolean isComplete, Instant ended, long updated) {
    lastEnded.set(ended.toEpochMilli() / 1e3);
    lastFailed.set(isComplete ? 0 : 1);
    lastCorrected.labelValues(UPDATED).set((double) updated);
    lastCorrected.labelValues(REMOVED).set(Double.NaN);
    corrected.labelValues(UPDATED).inc(updated);
    reconciliations.labelValues(outcome).inc();
  }

  public void recordRemoved(long count) {
    lastCorrected.labelValues(REMOVED).set((double) count);
    corrected.labelValues(REMOVED).inc(count);
  }

  public void setUnreachableServers(int count) {
    unreachableServers.set(count);
  }

  public void countRecheck() {
    rechecks.inc();
  }

  void countUnreported(long count) {
    unreported.inc(count);
  }

  public void setKeaStatus(boolean isUp, double skewSeconds) {
    keaUp.set(isUp ? 1 : 0);
    keaSkew.set(skewSeconds);
  }
}
