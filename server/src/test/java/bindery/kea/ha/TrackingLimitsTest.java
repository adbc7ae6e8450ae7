package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.ha.options.TrackingLimits;
import bindery.kea.ha.state.GapFile;
import bindery.tls.CapturedLog;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the HA connector with room for only one conflict. */
final class TrackingLimitsTest extends SimulatedPairTestBase {

  TrackingLimitsTest(@TempDir Path directory) {
    super(directory, new TrackingLimits(1, 100));
  }

  @Test
  void oneReconciliation_correctsAnyNumberOfLeases() {
    SimulatedLease[] leases =
        IntStream.rangeClosed(1, 30)
            .mapToObj(number -> lease(number, 0))
            .toArray(SimulatedLease[]::new);
    grant(leases);
    SimulatedLease[] older =
        Stream.of(leases)
            .map(lease -> lease(lease.number(), 900).withClient(100 + lease.number()))
            .toArray(SimulatedLease[]::new);
    bothHold(older);
    int before = feeder(0).completeReconciliations();
    reconcile(0);
    assertLeases(older);
    assertThat(feeder(0).completeReconciliations()).isEqualTo(before + 1);
  }

  @Test
  void overflowByUpdates_opensAGapThatIsRepaired() {
    SimulatedLease[] leases =
        IntStream.rangeClosed(1, 30)
            .mapToObj(number -> lease(number, 0))
            .toArray(SimulatedLease[]::new);
    grant(leases);
    try (CapturedLog log = new CapturedLog(GapFile.class)) {
      reportDeleted(leases);
      assertLeases(leases);
      assertThat(log.lines()).anyMatch(line -> line.contains("wait to be compared with Kea"));
    }
    assertThat(feeder(0).hasGap()).isFalse();
  }
}
