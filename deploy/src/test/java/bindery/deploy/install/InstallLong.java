package bindery.deploy.install;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests installing and upgrading from the Debian package and from the tar, by following
 * docs/install.md, docs/kea.md, docs/pilot.md, docs/maintain.md and docs/upgrade.md.
 */
final class InstallLong {
  private static final Path DOCS = Path.of("..", "docs");
  private static final long MINUTES_MAX = 30;

  @Test
  void installGuide_followedExactly_yieldsMutualTlsClusterThatSurvivesUpgrade(
      @TempDir Path directory) throws Exception {
    NamespaceRunner.run(
        InstallRun.class,
        MINUTES_MAX,
        directory.toString(),
        DOCS.toRealPath().toString(),
        System.getProperty("bindery.debs"));
  }

  @Test
  void nodeService_stormOfQueries_losesNoJournalLine(@TempDir Path directory) throws Exception {
    NamespaceRunner.run(
        JournalRun.class, MINUTES_MAX, directory.toString(), System.getProperty("bindery.debs"));
  }

  @Test
  void pilotPage_fromTheDebianPackage_answersOneRouterAndMovesToACluster(@TempDir Path directory)
      throws Exception {
    NamespaceRunner.run(
        PilotRun.class,
        MINUTES_MAX,
        directory.toString(),
        DOCS.toRealPath().toString(),
        System.getProperty("bindery.debs"));
  }

  @Test
  void pilotPage_besideAPair_lacksOnlyThePartnersLeasesDuringAFailover(@TempDir Path directory)
      throws Exception {
    NamespaceRunner.run(
        PairPilotRun.class,
        MINUTES_MAX,
        directory.toString(),
        DOCS.toRealPath().toString(),
        System.getProperty("bindery.debs"));
  }
}
