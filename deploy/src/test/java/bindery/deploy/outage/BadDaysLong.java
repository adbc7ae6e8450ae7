package bindery.deploy.outage;

import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs {@code fault.count} generated days with consecutive seeds from {@code fault.seed}, for
 * {@code deploy/fault days}.
 */
final class BadDaysLong {
  static LongStream seeds() {
    long first = Long.getLong("fault.seed", 1);
    return LongStream.range(first, first + Long.getLong("fault.count", 20));
  }

  @ParameterizedTest(name = "day {0}")
  @MethodSource("seeds")
  void routes_onGeneratedDay_matchKeasReplies(
      long seed, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
    BadDayRun.launch(String.valueOf(seed), directory);
  }
}
