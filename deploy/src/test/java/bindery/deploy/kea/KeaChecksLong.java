package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each wrong setup of a real Kea causes a warning that names its cause. */
final class KeaChecksLong {
  @Test
  void wrongSetups_areNamedAtEveryNodeUntilRepaired(@TempDir Path directory) throws Exception {
    Testbed.run(directory, KeaRunParameters.TIMEOUT_MINUTES, KeaChecksRun::run);
  }
}
