package bindery.kea.ha.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the detection of unreported leases and the resulting reconciliation interval. */
class UnreportedLeaseDetectorTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final long BEGIN = 1_800_000_000;

  private final AtomicLong nanos = new AtomicLong();
  private final UnreportedLeaseDetector unreported =
      new UnreportedLeaseDetector(nanos::get, HOUR, new HaMetrics(new PrometheusRegistry()));

  // Simulates a reconciliation at that second that finds a new lease with that CLT.
  private void reconcile(long at, boolean isAfterGap, long cltt) {
    nanos.set(Duration.ofSeconds(at).toNanos());
    unreported.begin(BEGIN + at, isAfterGap);
    unreported.recordNewLease("2001:db8::1", BEGIN + cltt);
    unreported.end();
  }

  @Test
  void lease_grantedBetweenReconciliationsWithoutUpdate_isUnreported() {
    reconcile(0, true, -50);
    assertThat(unreported.hasUnreportedLeases()).isFalse();
    reconcile(3_600, false, 1_000);
    assertThat(unreported.hasUnreportedLeases()).isTrue();
    assertThat(unreported.interval()).isEqualTo(MINUTE);
  }

  @Test
  void lease_afterGapOrTooRecentOrOld_isNotUnreported() {
    reconcile(0, true, -50);
    reconcile(3_600, true, 1_000);
    reconcile(7_200, false, 3_000);
    reconcile(10_800, false, 10_790); // its update may still be queued
    assertThat(unreported.hasUnreportedLeases()).isFalse();
  }

  @Test
  void interval_beforeFirstUpdate_growsFromOneMinute() {
    assertThat(unreported.interval()).isEqualTo(MINUTE);
    reconcile(0, true, 0);
    assertThat(unreported.interval()).isEqualTo(MINUTE.multipliedBy(2));
    for (int i = 1; i < 9; i++) {
      reconcile(i * 3_600L, false, 0);
    }
    assertThat(unreported.interval()).isEqualTo(HOUR);
  }

  @Test
  void interval_afterFirstUpdate_isConfiguredValue() {
    unreported.recordReport();
    assertThat(unreported.interval()).isEqualTo(HOUR);
  }

  @ParameterizedTest
  @CsvSource({"3605, true", "3620, false"})
  void unreported_clusterAlreadyHasLease_isClearedUnlessThisFeederFoundIt(
      long cltt, boolean stays) {
    reconcile(0, true, 0);
    reconcile(3_600, false, 1_000);
    unreported.recordNewLease("2001:db8::2", BEGIN + 3_605); // granted during that scan
    unreported.begin(BEGIN + 3_660, false);
    unreported.recordKnownLease(BEGIN + cltt);
    unreported.end();
    assertThat(unreported.hasUnreportedLeases()).isTrue();

    reconcile(7_300, false, 0);
    assertThat(unreported.hasUnreportedLeases()).isEqualTo(stays);
  }

  @Test
  void unreported_updatesResumeForFullInterval_isCleared() {
    reconcile(0, true, 0);
    reconcile(3_600, false, 1_000);
    reconcile(7_300, false, 0);
    assertThat(unreported.hasUnreportedLeases()).as("no update was received").isTrue();
    unreported.recordReport();
    reconcile(7_400, false, 0);
    assertThat(unreported.hasUnreportedLeases()).isFalse();
    assertThat(unreported.interval()).isEqualTo(HOUR);
  }
}
