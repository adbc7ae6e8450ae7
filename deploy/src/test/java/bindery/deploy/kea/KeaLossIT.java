package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the cluster keeps the leases that a real Kea loses, with each feeder. */
final class KeaLossIT {
  @Test
  void tailer_withThreeNodes_holdsTheLostLeases(@TempDir Path directory) throws Exception {
    Testbed.run(directory, testbed -> KeaLossRun.run(testbed, "kea-csv", 3));
  }

  @Test
  @Tag("main-path")
  void haBackup_withOneNode_holdsTheLostLeases(@TempDir Path directory) throws Exception {
    Testbed.run(directory, testbed -> KeaLossRun.run(testbed, "kea-ha", 1));
  }
}
