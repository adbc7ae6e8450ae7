package bindery.deploy.install;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the upgrade from the previous release's Debian packages under systemd, by following the
 * manual. {@code deploy/upgrade packages} runs it.
 */
final class UpgradeLong {
  private static final long MINUTES_MAX = 45;

  @Test
  void upgradePage_withARollback_losesNoRouteAndWarnsOnlyAsAnnounced(@TempDir Path directory)
      throws Exception {
    NamespaceRunner.run(
        UpgradeRun.class,
        MINUTES_MAX,
        directory.toString(),
        Path.of("..", "docs").toRealPath().toString(),
        System.getProperty("bindery.debs"),
        System.getProperty("released.debs"));
  }
}
