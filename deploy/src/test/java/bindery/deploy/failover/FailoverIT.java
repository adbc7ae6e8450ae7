package bindery.deploy.failover;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the packaged HAProxy and keepalived configurations with the real programs. */
@Tag("main-path")
final class FailoverIT {
  private static final long MINUTES_MAX = 15;

  @Test
  void relayWithOneAddress_isAnsweredThroughALeaderRestartAndFailures(@TempDir Path directory)
      throws Exception {
    Testbed.run(directory, MINUTES_MAX, testbed -> FailoverRun.run(testbed, /* restarts= */ 1));
  }
}
