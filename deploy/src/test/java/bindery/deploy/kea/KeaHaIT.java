package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests Bindery as the HA backup of a real Kea while Kea, the feeders and the nodes are killed and
 * restarted.
 */
final class KeaHaIT {
  @Test
  void haBackup_withKills_matchesKea(@TempDir Path directory) throws Exception {
    Testbed.run(directory, KeaRunParameters.TIMEOUT_MINUTES, KeaHaRun::run);
  }

  @Test
  void haBackupAndTailer_together_matchKeaAndDoNotFenceEachOther(@TempDir Path directory)
      throws Exception {
    Testbed.run(directory, KeaRunParameters.TIMEOUT_MINUTES, KeaHaAndCsvRun::run);
  }
}
