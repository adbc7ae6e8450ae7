package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the short version of {@code deploy/bench/outage --kea}, which asserts no times. */
final class KeaStormIT {
  @Test
  void updates_waitForNoCommitAndSurviveACrash(@TempDir Path directory) throws Exception {
    Testbed.run(directory, KeaRunParameters.TIMEOUT_MINUTES, KeaStormRun::run);
  }
}
