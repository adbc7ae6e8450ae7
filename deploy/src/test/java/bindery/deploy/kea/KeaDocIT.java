package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the setup steps in docs/kea.md, followed exactly, work with a real Kea. */
@Tag("main-path")
final class KeaDocIT {
  private static final Path DOC = Path.of("..", "docs", "kea.md");

  @Test
  void documentedSetup_makesEveryNodeMatchKea(@TempDir Path directory) throws Exception {
    Testbed.run(
        directory, KeaRunParameters.TIMEOUT_MINUTES, testbed -> KeaDocRun.run(testbed, DOC));
  }
}
