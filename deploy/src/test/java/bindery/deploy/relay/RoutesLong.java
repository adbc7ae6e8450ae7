package bindery.deploy.relay;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.process.NamespaceRunner;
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
    PackagedProgram.unpack(directory);
    NamespaceRunner.run(
        RoutesSoakRun.class,
        MINUTES_MAX,
        directory.toString(),
        System.getProperty("routes.rounds", "20"),
        System.getProperty("routes.seed", String.valueOf(System.nanoTime())));
  }
}
