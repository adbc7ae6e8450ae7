package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the binding variables of docs/kea.md with a real Kea and both feeders. */
final class KeaVariablesIT {
  private static final Path DOC = Path.of("..", "docs", "kea.md");

  @Test
  void answersAndHistory_afterAMoveByRequest_showTheNewLine(@TempDir Path directory)
      throws Exception {
    Testbed.run(
        directory, KeaRunParameters.TIMEOUT_MINUTES, testbed -> KeaVariablesRun.run(testbed, DOC));
  }
}
