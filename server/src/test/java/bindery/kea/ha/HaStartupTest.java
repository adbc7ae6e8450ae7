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
    feeder(1).kill();
    servers.forEach(kea -> kea.isRunning = false);

    try (CapturedLog log = new CapturedLog(KeaServerMonitor.class)) {
      startFeeder(0, false);
      pass(50);
      assertThat(log.lines()).isEmpty();

      pass(30);
      assertThat(log.lines()).singleElement().asString().contains("event=kea_silent");
    }
  }
}
