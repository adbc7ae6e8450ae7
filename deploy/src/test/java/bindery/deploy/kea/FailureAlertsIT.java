package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Breaks a relay, Kea, a feeder and a node, and checks that the packaged alerts report each. */
final class FailureAlertsIT {
  private static final long MINUTES_MAX = 10;

  @Test
  void realFailures_raiseThePackagedAlerts(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, FailureAlertsRun::run);
  }
}
