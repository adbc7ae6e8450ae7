package bindery.deploy.relay;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a rebooted relay restores its routes while one node is down. */
@Tag("main-path")
final class RoutesIT {
  private static final long MINUTES_MAX = 5;

  @Test
  void relay_afterReboot_restoresItsRoutes(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, RoutesRun::run);
  }
}
