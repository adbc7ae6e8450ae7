package bindery.deploy.kea.lookups;

import bindery.deploy.kea.KeaRunParameters;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaVersion;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests every field of searches, exports and history against a real Kea that reuses its leases. */
final class KeaLookupsLong {
  @ParameterizedTest
  @ValueSource(strings = {"trixie", "sid"})
  void lookups_withSmallPools_showOnlyTheHoldersOwnData(String suite, @TempDir Path directory)
      throws Exception {
    Testbed.run(
        directory,
        KeaRunParameters.TIMEOUT_MINUTES,
        testbed -> KeaLookupsRun.run(testbed, KeaVersion.of(suite)));
  }
}
