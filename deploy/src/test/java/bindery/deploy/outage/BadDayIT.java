package bindery.deploy.outage;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a rebooted router gets its routes on one fixed {@link BadDay}. */
final class BadDayIT {
  @Test
  void routes_withKeaDeadAndAllNodesRestarted_comeFromEveryNode(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    BadDayRun.launch(BadDay.FIXED, directory);
  }
}
