package bindery.deploy.kea;

import bindery.deploy.testbed.kea.KeaRunParameters;
import bindery.deploy.testbed.process.NamespaceRunner;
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
    NamespaceRunner.run(
        KeaHaRun.class, KeaRunParameters.TIMEOUT_MINUTES, KeaRunParameters.arguments(directory));
  }

  @Test
  void haBackupAndTailer_together_matchKeaAndDoNotFenceEachOther(@TempDir Path directory)
      throws Exception {
    NamespaceRunner.run(
        KeaHaAndCsvRun.class,
        KeaRunParameters.TIMEOUT_MINUTES,
        KeaRunParameters.arguments(directory));
  }
}
