package bindery.kea.ha;

import static bindery.store.BindingStore.LEVEL_SUPPORTED;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.ha.options.TrackingLimits;
import bindery.kea.ha.reconcile.LeaseCorrector;
import bindery.tls.CapturedLog;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the HA connector with a cluster that takes no corrections yet. */
final class HaOlderClusterTest extends SimulatedPairTestBase {

  HaOlderClusterTest(@TempDir Path directory) {
    super(directory, 7, TrackingLimits.DEFAULT);
  }

  @Test
  void feedsAndWarns_andCorrectsOnceTheLevelIsRaised() {
    SimulatedLease newer = lease(1, 100);
    SimulatedLease older = lease(1, 900);
    SimulatedLease unreported = lease(2, 0);
    grant(newer);
    bothHold(older, unreported);
    try (CapturedLog log = new CapturedLog(LeaseCorrector.class)) {
      simulation.startFeeder(0, false);
      report(newer);
      simulation.feeder(1).kill();
      assertLeases(newer, unreported);
      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("WARN", "bindery upgrade finalize");
    }
    simulation.cluster.setLevel(LEVEL_SUPPORTED);
    assertLeases(older, unreported);
  }
}
