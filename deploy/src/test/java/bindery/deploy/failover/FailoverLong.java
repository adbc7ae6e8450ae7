package bindery.deploy.failover;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scenario of {@link FailoverIT} with a rolling restart of all three nodes. */
final class FailoverLong {
  private static final long MINUTES_MAX = 15;

  @Test
  void relayWithOneAddress_isAnsweredThroughARollingRestartAndFailures(@TempDir Path directory)
      throws Exception {
    Testbed.run(directory, MINUTES_MAX, testbed -> FailoverRun.run(testbed, /* restarts= */ 3));
  }
}
