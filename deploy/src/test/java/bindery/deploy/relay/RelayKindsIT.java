package bindery.deploy.relay;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the routes of relays with tunnels, shared addresses, other relays, dhcpd, and clients that
 * move between links.
 */
final class RelayKindsIT {
  private static final long MINUTES_MAX = 8;

  @Test
  void routes_onEveryKindOfRelay_pointToRightClient(@TempDir Path directory) throws Exception {
    Testbed.run(directory, MINUTES_MAX, RelayKindsRun::run);
  }

  @Test
  void keaLeases_atUnusualSites_giveRightAnswersAndRoutes(@TempDir Path directory)
      throws Exception {

    Testbed.run(directory, MINUTES_MAX, KeaSitesRun::run);
  }
}
