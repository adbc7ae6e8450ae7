package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.model.LeaseKey;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate.Operation;
import com.google.protobuf.ByteString;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the HA connector's trackers behave when their memory limits are exceeded. */
class TrackingLimitsTest {
  private static final TrackingLimits TWO = new TrackingLimits(2, 2, 2, 2, 2, 2, 2, 2);
  private static final long CLTT = 1_800_000_000;
  private static final KeaHaClient KEA =
      new KeaHaClient(
          URI.create("http://127.0.0.1:1/"),
          new HaSecurity(null, Optional.empty(), null, Optional.empty()));

  @TempDir private Path directory = Path.of("");

  private final AtomicLong nanos = new AtomicLong();

  private static LeaseKey key(int number) {
    return LeaseKey.ofAddress(Ipv6Address.parse(FakeKeaHaServer.address(number)));
  }

  private static Exchange exchange(int number, Operation operation) {
    return Exchange.newBuilder()
        .setCltt(CLTT + number)
        .addLeases(LeaseRollbackDetector.toLeaseUpdate(key(number)).setOperation(operation))
        .build();
  }

  @Test
  void rollbackDetector_overLimit_evictsOldestFromMemoryAndFile() throws Exception {
    try (LeaseRollbackDetector detector = new LeaseRollbackDetector(directory, TWO, nanos::get)) {
      for (int number = 1; number <= 9; number++) {
        detector.save(detector.recordUpdate(exchange(number, Operation.PUT)));
      }
      assertThatOnlyLastAreKnown(detector);
    }
    assertThat(Files.readAllLines(directory.resolve("reports"))).hasSizeLessThanOrEqualTo(4);
    try (LeaseRollbackDetector reloaded = new LeaseRollbackDetector(directory, TWO, nanos::get)) {
      assertThatOnlyLastAreKnown(reloaded);
    }
  }

  // Only the remembered leases are rechecked after a rollback.
  private void assertThatOnlyLastAreKnown(LeaseRollbackDetector detector) {
    detector.begin();
    for (int number = 1; number <= 9; number++) {
      detector.recordFound(key(number), CLTT - 100);
    }
    nanos.addAndGet(LeaseRollbackDetector.PROPAGATION_DELAY_MAX.toNanos());
    assertThat(detector.takeRollbacks()).containsOnlyKeys(key(8), key(9));
  }

  @Test
  void recheckIfAhead_manyLeases_keepsOnlyFutureOnesUpToTheLimit() {
    try (LeaseRollbackDetector detector = new LeaseRollbackDetector(directory, TWO, nanos::get)) {
      long now = System.currentTimeMillis() / 1_000;
      for (int number = 1; number <= 4; number++) {
        detector.recordCopy(key(number), number == 1 ? now : now + 900);
        detector.recheckIfAhead(key(number));
      }
      detector.begin();
      detector.recordFound(key(3), now + 900);
      assertThat(detector.takeRollbacks()).isEmpty();
      nanos.addAndGet(LeaseRollbackDetector.PROPAGATION_DELAY_MAX.toNanos());
      // The report of lease 2 is evicted, and lease 4 found the queue full.
      assertThat(detector.takeRollbacks()).containsOnlyKeys(key(3));
      assertThat(detector.takeRollbacks()).isEmpty();
    }
  }

  @Test
  void staleEnds_overLimit_areRefused() {
    try (LeaseRollbackDetector detector = new LeaseRollbackDetector(directory, TWO, nanos::get)) {
      assertThat(detector.addStaleEnd(exchange(1, Operation.END))).isTrue();
      assertThat(detector.addStaleEnd(exchange(2, Operation.END))).isTrue();
      assertThat(detector.addStaleEnd(exchange(3, Operation.END))).isFalse();
    }
  }

  @Test
  void reorderDetector_overLimit_evictsOldestAndOpensGap() throws Exception {
    try (GapTracker gaps =
        new GapTracker(directory, new HaMetrics(new PrometheusRegistry()), Scheduler.SYSTEM)) {
      ReorderDetector detector = new ReorderDetector(TWO, nanos::get, gaps);
      for (int number = 1; number <= 3; number++) {
        detector.recordUpdate(exchange(number, Operation.PUT), 1);
      }
      detector.recordUpdate(exchange(1, Operation.PUT), 2);
      assertThat(detector.takeDue()).isEmpty();
      for (int number = 1; number <= 2; number++) {
        detector.recordUpdate(exchange(number, Operation.PUT), 3);
        detector.recordUpdate(exchange(number, Operation.END), 4);
      }
      assertThat(gaps.currentGap()).isEmpty();
      detector.recordUpdate(exchange(3, Operation.PUT), 3);
      detector.recordUpdate(exchange(3, Operation.END), 4);
      assertThat(detector.takeDue()).hasSize(2);
      assertThat(gaps.currentGap()).isPresent();
    }
  }

  // Leases from the aborted run and from the run before it are both remembered.
  @Test
  void recentGrants_reconciliationAborted_areKept() {
    RecentGrantTracker tracker = new RecentGrantTracker(TWO.recentGrants());
    tracker.begin();
    assertThat(tracker.recordRead(key(1), CLTT, CLTT)).isFalse();
    tracker.end();
    tracker.begin();
    assertThat(tracker.recordRead(key(2), CLTT, CLTT)).isFalse();
    tracker.begin();
    assertThat(tracker.recordRead(key(1), CLTT, CLTT + 60)).isTrue();
    assertThat(tracker.recordRead(key(2), CLTT, CLTT + 60)).isTrue();
    tracker.end();
    tracker.begin();
    assertThat(tracker.recordRead(key(1), CLTT, CLTT + 90)).isFalse();
  }

  @Test
  void recentGrants_overLimit_areNotTracked() {
    RecentGrantTracker tracker = new RecentGrantTracker(TWO.recentGrants());
    tracker.begin();
    for (int number = 1; number <= 3; number++) {
      assertThat(tracker.recordRead(key(number), CLTT, CLTT)).isFalse();
    }
    tracker.end();
    tracker.begin();
    assertThat(tracker.recordRead(key(1), CLTT, CLTT + 60)).isTrue();
    assertThat(tracker.recordRead(key(2), CLTT, CLTT + 60)).isTrue();
    assertThat(tracker.recordRead(key(3), CLTT, CLTT + 60)).isFalse();
  }

  @Test
  void staleProbe_overLimit_probesServerAgain() {
    StaleLeaseProbe probe = new StaleLeaseProbe(directory, TWO.staleLeases());
    probe.begin(0, CLTT);
    for (int number = 1; number <= 3; number++) {
      probe.addSuspect(key(number), ByteString.copyFromUtf8("client " + number));
    }
    probe.end(List.of(KEA));
    assertThat(probe.needsProbe(KEA)).isTrue();
    probe.begin(0, CLTT);
    probe.end(List.of(KEA));
    assertThat(probe.needsProbe(KEA)).isFalse();
  }
}
