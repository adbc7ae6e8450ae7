package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the setups that keep Kea's own leasequery: the pilot, and HAProxy's fallback. */
final class BesideKeaIT {
  private static final Path PILOT_DOC = Path.of("..", "docs", "pilot.md");

  @Test
  void pilotAndFallback_answerListedRelaysOnly(@TempDir Path directory) throws Exception {
    Testbed.run(
        directory,
        KeaRunParameters.TIMEOUT_MINUTES,
        testbed -> BesideKeaRun.run(testbed, PILOT_DOC));
  }
}
