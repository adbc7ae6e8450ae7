package bindery.deploy.kea;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no feeder mistakes the ordinary maintenance of a busy Kea for a loss of leases. */
final class KeaMaintenanceLong {
  private static final long TIMEOUT_MINUTES = 30;

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest(name = "lease affinity: {0}")
  @ValueSource(booleans = {true, false})
  void tailer_holdsNothing(boolean hasAffinity) throws Exception {
    run("kea-csv", hasAffinity);
  }

  @ParameterizedTest(name = "lease affinity: {0}")
  @ValueSource(booleans = {true, false})
  void haBackup_holdsNothing(boolean hasAffinity) throws Exception {
    run("kea-ha", hasAffinity);
  }

  private void run(String feeder, boolean hasAffinity) throws Exception {
    Testbed.run(
        directory, TIMEOUT_MINUTES, testbed -> KeaMaintenanceRun.run(testbed, feeder, hasAffinity));
  }
}
