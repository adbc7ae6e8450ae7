package bindery.deploy.install;

import bindery.deploy.fault.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests installing and upgrading the Debian package by following docs/install.md and
 * docs/operate.md.
 */
final class InstallLong {
  private static final Path PAGE = Path.of("..", "docs", "install.md");
  private static final Path OPERATE = Path.of("..", "docs", "operate.md");
  private static final long MINUTES_MAX = 15;

  @Test
  void installGuide_followedExactly_yieldsMutualTlsClusterThatSurvivesUpgrade(
      @TempDir Path directory) throws Exception {
    NamespaceRunner.run(
        InstallRun.class,
        MINUTES_MAX,
        directory.toString(),
        PAGE.toRealPath().toString(),
        OPERATE.toRealPath().toString(),
        System.getProperty("bindery.debs"));
  }
}
