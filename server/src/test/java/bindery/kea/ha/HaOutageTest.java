package bindery.kea.ha;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how soon an HA connector reconciles after an outage of the cluster. */
final class HaOutageTest extends SimulatedPairTestBase {
  HaOutageTest(@TempDir Path directory) {
    super(directory);
  }

  @Test
  void reconciliationThatWaitedForTheCluster_doesNotDelayTheNext() {
    feeder(1).kill();
    SimulatedFeeder feeder = feeder(0);
    feeder.loseCluster(Duration.ofMinutes(5));
    feeder.openGap();
    pass(310);

    SimulatedLease missed = lease(1, 0);
    bothHold(missed);
    feeder.openGap();

    assertLeases(missed);
  }
}
