package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaVersion;
import bindery.deploy.testbed.load.LoadNetwork;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the scenario of {@link KeaCsvIT} with the Kea of each supported Debian suite. */
final class KeaCsvLong {
  @ParameterizedTest
  @EnumSource(names = {"BOOKWORM", "TRIXIE", "SID"})
  void tailer_withKillsAndFileCleanups_matchesKea(KeaVersion version, @TempDir Path directory)
      throws Exception {
    Testbed.run(
        directory,
        KeaRunParameters.TIMEOUT_MINUTES,
        testbed -> KeaCsvRun.run(testbed, LoadNetwork.forCsvFeeder(version)));
  }
}
