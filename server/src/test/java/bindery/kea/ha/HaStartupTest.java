package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.ha.server.KeaServerMonitor;
import bindery.tls.CapturedLog;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the start of an HA connector before Kea. */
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
}
