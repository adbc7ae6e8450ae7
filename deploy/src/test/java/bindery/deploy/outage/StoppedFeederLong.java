package bindery.deploy.outage;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests health checks, answers and routes in every minute of a long outage of the feeder. */
final class StoppedFeederLong {
  @Test
  void routes_withTheFeederStoppedForALifetime_comeFromTheNodesAndThenFromKea(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    BadDayRun.launch(BadDay.FEEDER_STOPPED, directory);
  }
}
