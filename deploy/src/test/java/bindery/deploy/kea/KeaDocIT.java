package bindery.deploy.kea;

import bindery.deploy.testbed.kea.KeaRunParameters;
import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the setup steps in docs/kea.md, followed exactly, work with a real Kea. */
final class KeaDocIT {
  private static final Path DOC = Path.of("..", "docs", "kea.md");

  @Test
  void documentedSetup_makesEveryNodeMatchKea(@TempDir Path directory) throws Exception {
    NamespaceRunner.run(
        KeaDocRun.class,
        KeaRunParameters.TIMEOUT_MINUTES,
        directory.toString(),
        DOC.toRealPath().toString());
  }
}
