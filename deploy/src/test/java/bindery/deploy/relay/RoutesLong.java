package bindery.deploy.relay;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks a relay's routes through repeated reboots and node crashes while leases change. {@code
 * -Droutes.rounds=N -Droutes.seed=N} set the number of rounds and the random seed.
 */
final class RoutesLong {
  private static final long MINUTES_MAX = 60;

  @Test
  void routes_afterEachFault_matchLiveLeases(@TempDir Path directory) throws Exception {
    Testbed.run(
        directory,
        MINUTES_MAX,
        testbed ->
            RoutesSoakRun.run(
                testbed,
                Integer.getInteger("routes.rounds", 20),
                Long.getLong("routes.seed", System.nanoTime())));
  }
}
