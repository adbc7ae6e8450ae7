package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.Exchange;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which update sequences trigger a recheck. */
final class ReorderDetectorTest {
  private static final long SECOND = 1_788_000_000;

  private final AtomicLong nanos = new AtomicLong();

  private final ReorderDetector detector;

  ReorderDetectorTest(@TempDir Path directory) throws IOException {
    detector =
        new ReorderDetector(
            TrackingLimits.DEFAULT,
            nanos::get,
            new GapTracker(directory, new HaMetrics(new PrometheusRegistry()), Scheduler.SYSTEM));
  }

  private void recordUpdate(Operation operation, long cltt, long connection) {
    recordUpdate(operation, cltt, connection, 1);
  }

  private void recordUpdate(Operation operation, long cltt, long connection, int port) {
    detector.recordUpdate(
        Exchange.newBuilder()
            .setCltt(cltt)
            .addRelays(RelayHop.newBuilder().setOptions(ByteString.copyFromUtf8("port " + port)))
            .addLeases(
                LeaseUpdate.newBuilder()
                    .setOperation(operation)
                    .setKind(LeaseKind.ADDRESS)
                    .setAddress(ByteString.copyFrom(new byte[16]))
                    .setPrefixLength(128))
            .build(),
        connection);
  }

  @Test
  void recordUpdate_sameSecondOnTwoConnections_rechecksOnce() {
    recordUpdate(Operation.PUT, SECOND, 1);
    recordUpdate(Operation.END, SECOND, 2);
    assertThat(detector.takeDue()).hasSize(1);
    assertThat(detector.takeDue()).isEmpty();
  }

  @Test
  void requeue_rechecksWithLatestUpdate() {
    recordUpdate(Operation.END, SECOND, 1);
    recordUpdate(Operation.PUT, SECOND, 2);
    Exchange update = detector.takeDue().get(0);
    detector.requeue(update);
    detector.onRechecksDone();
    assertThat(detector.takeDue()).containsExactly(update);
    recordUpdate(Operation.END, SECOND, 2); // during the recheck
    detector.requeue(update);
    assertThat(detector.takeDue())
        .extracting(exchange -> exchange.getLeases(0).getOperation())
        .containsExactly(Operation.END);
  }

  @Test
  void recordUpdate_grantThenEndOnOneConnection_needsNoRecheck() {
    recordUpdate(Operation.PUT, SECOND, 1);
    recordUpdate(Operation.END, SECOND, 1);
    assertThat(detector.takeDue()).isEmpty();
  }

  // Observed with Kea 2.2.0: the end arrives immediately and the queued grants 24 s later.
  @Test
  void recordUpdate_endBypassedQueue_rechecksOnEachLaterGrant() {
    recordUpdate(Operation.END, SECOND, 1);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(24));
    recordUpdate(Operation.PUT, SECOND - 1, 1);
    assertThat(detector.takeDue()).isEmpty();
    recordUpdate(Operation.PUT, SECOND, 1);
    assertThat(detector.takeDue()).hasSize(1);
    recordUpdate(Operation.PUT, SECOND, 1);
    assertThat(detector.takeDue()).hasSize(1);
  }

  @Test
  void recordUpdate_sameSecondThroughOtherPort_rechecksOnEachLaterGrant() {
    recordUpdate(Operation.PUT, SECOND, 1, 2);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(24));
    recordUpdate(Operation.PUT, SECOND, 1, 1);
    assertThat(detector.takeDue()).hasSize(1);
    recordUpdate(Operation.PUT, SECOND, 1, 1);
    assertThat(detector.takeDue()).hasSize(1);
  }

  @Test
  void recordUpdate_grantNewerThanEnd_needsNoRecheck() {
    recordUpdate(Operation.END, SECOND, 1);
    recordUpdate(Operation.PUT, SECOND + 1, 2);
    assertThat(detector.takeDue()).isEmpty();
  }
}
