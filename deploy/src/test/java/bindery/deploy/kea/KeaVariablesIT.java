package bindery.deploy.kea;

import bindery.deploy.testbed.kea.KeaRunParameters;
import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the binding variables of docs/kea.md with a real Kea and both feeders. */
final class KeaVariablesIT {
  private static final Path DOC = Path.of("..", "docs", "kea.md");

  @Test
  void answersAndHistory_afterAMoveByRequest_showTheNewLine(@TempDir Path directory)
      throws Exception {
    NamespaceRunner.run(
        KeaVariablesRun.class,
        KeaRunParameters.TIMEOUT_MINUTES,
        directory.toString(),
        DOC.toRealPath().toString());
  }
}
