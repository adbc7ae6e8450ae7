package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the simulator's model of Kea writes and sends the same as a real Kea 3. */
final class KeaModelIT {
  @ParameterizedTest(name = "lease affinity: {0}")
  @ValueSource(booleans = {true, false})
  void singleServer_givenTheSameClients_matchesKea(boolean hasAffinity, @TempDir Path directory)
      throws Exception {
    Testbed.run(directory, testbed -> KeaModelRun.runSingleServer(testbed, hasAffinity));
  }

  @ParameterizedTest(name = "lease affinity: {0}")
  @ValueSource(booleans = {true, false})
  void hotStandbyPair_givenTheSameClients_matchesKea(boolean hasAffinity, @TempDir Path directory)
      throws Exception {
    Testbed.run(directory, testbed -> KeaModelPairRun.run(testbed, hasAffinity));
  }
}
