package bindery.deploy.relay;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.process.NamespaceRunner;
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
    PackagedProgram.unpack(directory);
    NamespaceRunner.run(RelayKindsRun.class, MINUTES_MAX, directory.toString());
  }

  @Test
  void keaLeases_atUnusualSites_giveRightAnswersAndRoutes(@TempDir Path directory)
      throws Exception {
    PackagedProgram.unpack(directory);
    Path inputs = Path.of("src/test/resources/inputs/kea-and-relays").toAbsolutePath();
    NamespaceRunner.run(KeaSitesRun.class, MINUTES_MAX, directory.toString(), inputs.toString());
  }
}
