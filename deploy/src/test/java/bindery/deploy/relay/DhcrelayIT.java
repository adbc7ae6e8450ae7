package bindery.deploy.relay;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the routes of generated routers that run dhcrelay. {@code -Dlayouts.count=N
 * -Dlayouts.seed=N} set the number of layouts, up to 99, and the seed of the first.
 */
@Tag("main-path")
final class DhcrelayIT {
  @Test
  void packets_afterAReboot_reachTheirOwnCustomer(@TempDir Path directory) throws Exception {
    int count = Integer.getInteger("layouts.count", 2);
    Testbed.run(
        directory,
        5L + count,
        testbed -> DhcrelayRun.run(testbed, Long.getLong("layouts.seed", 3), count));
  }
}
