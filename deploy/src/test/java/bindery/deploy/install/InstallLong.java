package bindery.deploy.install;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests installing and upgrading from the Debian package and from the tar under systemd, by
 * following the guide.
 */
final class InstallLong {
  private static final Path DOCS = Path.of("..", "docs");
  private static final long MINUTES_MAX = 30;

  @TempDir private Path directory = Path.of("");

  private void follow(Class<?> run) throws Exception {
    NamespaceRunner.run(
        run,
        MINUTES_MAX,
        directory.toString(),
        DOCS.toRealPath().toString(),
        System.getProperty("bindery.debs"));
  }

  @Test
  void installGuide_followedExactly_yieldsFedClusterThatRenewsAndGrows() throws Exception {
    follow(GuideRun.class);
  }

  @Test
  void playbook_repeated_changesOnlyWhatTheDescriptionHasChanged() throws Exception {
    follow(PlaybookRun.class);
  }

  @Test
  void releasedGuide_withInit_yieldsClusterThatCanBeAdopted() throws Exception {
    follow(ReleasedGuideRun.class);
  }

  @Test
  void services_fromThePackageAndTheTar_surviveCrashesAndUpgrade() throws Exception {
    follow(InstallRun.class);
  }

  @Test
  void nodeService_stormOfQueries_losesNoJournalLine() throws Exception {
    NamespaceRunner.run(
        JournalRun.class, MINUTES_MAX, directory.toString(), System.getProperty("bindery.debs"));
  }

  @Test
  void pilotPage_fromTheDebianPackage_answersOneRouterAndMovesToACluster() throws Exception {
    follow(PilotRun.class);
  }

  @Test
  void pilotPage_besideAPair_lacksOnlyThePartnersLeasesDuringAFailover() throws Exception {
    follow(PairPilotRun.class);
  }
}
