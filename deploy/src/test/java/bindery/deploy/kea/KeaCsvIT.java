package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.LoadNetwork;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests tailing the lease file of a real Kea while Kea, the tailer and the leader are killed and
 * restarted.
 */
final class KeaCsvIT {
  @Test
  void tailer_withKillsAndFileCleanups_matchesKea(@TempDir Path directory) throws Exception {
    Testbed.run(
        directory,
        KeaRunParameters.TIMEOUT_MINUTES,
        testbed -> KeaCsvRun.run(testbed, LoadNetwork.forCsvFeeder(KeaVersion.INSTALLED)));
  }
}
