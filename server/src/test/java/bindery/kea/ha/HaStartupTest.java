package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.ha.server.KeaServerMonitor;
import bindery.tls.CapturedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the start of an HA connector before Kea, and with the state of an older version. */
final class HaStartupTest extends SimulatedPairTestBase {
  HaStartupTest(@TempDir Path directory) {
    super(directory);
  }

  @Test
  void start_beforeKea_warnsOnlyAfterAMinute() {
    simulation.feeder(1).kill();
    simulation.servers.forEach(kea -> kea.isRunning = false);

    try (CapturedLog log = new CapturedLog(KeaServerMonitor.class)) {
      simulation.startFeeder(0, false);
      simulation.pass(50);
      assertThat(log.lines()).isEmpty();

      simulation.pass(30);
      assertThat(log.lines()).singleElement().asString().contains("event=kea_silent");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"reports", "looked-into"})
  void start_withAnObsoleteStateFile_removesItAndReconciles(String name) throws IOException {
    Path file = Objects.requireNonNull(simulation.stateDirectories.get(0)).resolve(name);
    Files.writeString(file, "outdated");
    SimulatedLease unreported = lease(1, 0);
    bothHold(unreported);

    simulation.startFeeder(0, false);

    assertLeases(unreported);
    assertThat(file).doesNotExist();
  }
}
