package bindery.deploy.soak;

import bindery.deploy.testbed.Testbed;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Starts a {@link SoakRun} of {@code soak.minutes} minutes, for {@code deploy/kea soak}. */
final class SoakLong {
  private static final long START_AND_END_MINUTES = 15;

  @Test
  void deployment_withChurnAndRestarts_staysRightQuietAndFlat(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    long minutes = Long.getLong("soak.minutes", 120);
    long seed = Long.getLong("kea.seed", 1);
    System.out.printf("soak of %d minutes with seed %d; logs: %s%n", minutes, seed, directory);
    Testbed.run(
        directory,
        minutes + START_AND_END_MINUTES,
        testbed -> SoakRun.run(testbed, Duration.ofMinutes(minutes), seed));
  }
}
