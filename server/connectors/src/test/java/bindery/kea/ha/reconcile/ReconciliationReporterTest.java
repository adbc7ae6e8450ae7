package bindery.kea.ha.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.Scheduler;
import bindery.kea.ha.reconcile.KeaReconciler.Outcome;
import bindery.kea.ha.state.HaMetrics;
import bindery.metric.PrometheusTextFormatter;
import bindery.v1.JobStatus;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how the number of removed leases is reported once the cluster has counted them. */
final class ReconciliationReporterTest {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final BlockingQueue<Optional<JobStatus>> sweeps = new LinkedBlockingQueue<>();
  private final ReconciliationReporter reporter =
      new ReconciliationReporter(new HaMetrics(registry), sweeps::take, Scheduler.system());

  @AfterEach
  void close() {
    reporter.close();
  }

  private void countSweep(JobStatus.Kind kind, long leases) {
    sweeps.add(
        Optional.of(
            JobStatus.newBuilder().setSource("kea1").setKind(kind).setGoing(leases).build()));
  }

  private void awaitRemoved(String text, String last, String total) {
    await().untilAsserted(() -> assertThat(reporter.text()).contains("leases removed: " + text));
    assertThat(PrometheusTextFormatter.format(registry.scrape()))
        .contains(
            "last_reconciliation_corrected_leases{change=\"removed\"} " + last,
            "corrected_leases_total{change=\"removed\"} " + total);
  }

  @Test
  void completeReconciliation_reportsRemovedLeasesOnceCounted() {
    reporter.report(Outcome.WHOLE, 0);
    awaitRemoved("being counted", "NaN", "0.0");

    countSweep(JobStatus.Kind.SWEEPING, 3);
    awaitRemoved("3\n", "3.0", "3.0");

    reporter.report(Outcome.INCOMPLETE, 0);
    awaitRemoved("0\n", "0.0", "3.0");
  }

  @Test
  void heldSweep_removesNothing_andNamesTheCommand() {
    reporter.report(Outcome.WHOLE, 0);
    countSweep(JobStatus.Kind.SWEEP_HELD, 5_000);

    awaitRemoved("0 (5000 on hold. If Kea has lost its leases, stop Kea now", "0.0", "0.0");
    assertThat(reporter.text()).contains("bindery source accept-sweep kea1");
  }

  @Test
  void missedCount_isUnknownAndNotZero() {
    reporter.report(Outcome.WHOLE, 0);
    sweeps.add(Optional.empty());

    awaitRemoved("unknown", "NaN", "0.0");
  }
}
