package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaConfig;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.LoadNetwork;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the scenario of {@link KeaCsvIT} with the Kea of each supported Debian suite. */
final class KeaCsvLong {
  // On a busy machine, a shorter interval lets Kea's cleanups overlap. Kea 2.6 then loses rows of
  // its own lease file, so the file no longer matches the leases that Kea reports.
  private static final int CLEANUP_SECONDS = 15;

  @ParameterizedTest
  @EnumSource(names = {"BOOKWORM", "TRIXIE", "SID"})
  void tailer_withKillsAndFileCleanups_matchesKea(KeaVersion version, @TempDir Path directory)
      throws Exception {
    Testbed.run(
        directory,
        KeaRunParameters.TIMEOUT_MINUTES,
        testbed ->
            KeaCsvRun.run(
                testbed,
                LoadNetwork.forCsvFeeder(version)
                    .leaseFile(KeaConfig.LEASE_FILE, CLEANUP_SECONDS)));
  }
}
