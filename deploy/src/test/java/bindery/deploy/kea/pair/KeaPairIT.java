package bindery.deploy.kea.pair;

import bindery.deploy.kea.KeaRunParameters;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a hot-standby pair of the newest Kea through a network partition, during which both servers
 * serve clients.
 */
@Tag("main-path")
final class KeaPairIT {
  @Test
  void pair_afterSplitBrain_nodesMatchMergedLeases(@TempDir Path directory) throws Exception {
    List<String> pair = List.of("sid", "hot-standby", "FILE");
    KeaPairRun.launch(directory, KeaRunParameters.TIMEOUT_MINUTES, pair, "cut/calm");
  }
}
