package bindery.deploy.kea.configurations;

import bindery.deploy.kea.KeaRunParameters;
import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests answers and routes against a real Kea with generated configurations, with both feeders. */
@Tag("main-path")
final class KeaConfigurationsIT {
  @Test
  void answersAndRoutes_withGeneratedConfigurations_matchKea(@TempDir Path directory)
      throws Exception {
    Testbed.run(
        directory,
        KeaRunParameters.TIMEOUT_MINUTES + 2L * KeaRunParameters.CONFIGURATIONS,
        KeaConfigurationsRun::run);
  }
}
