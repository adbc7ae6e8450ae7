package bindery.deploy.kea.replies;

import bindery.deploy.kea.KeaRunParameters;
import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests answers, lookups and routes against the replies that a real Kea sent to its clients. */
final class KeaTruthIT {
  @ParameterizedTest
  @ValueSource(strings = {"kea-csv", "kea-ha"})
  void answers_withSeededClients_matchKeasReplies(String feeder, @TempDir Path directory)
      throws Exception {
    Testbed.run(
        directory,
        KeaRunParameters.TIMEOUT_MINUTES + 3L * KeaRunParameters.TRUTH_SEEDS,
        testbed -> KeaTruthRun.run(testbed, feeder));
  }
}
