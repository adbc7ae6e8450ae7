package bindery.store.apply;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the check of {@link ReleasedRulesTest} on all recorded logs. Run by {@code verify --long}.
 */
final class ReleasedRulesLong {
  @ParameterizedTest
  @CsvSource({
    RecordedLog.RELEASE_0_6_0 + ", 2000",
    RecordedLog.RELEASE_0_8_0 + ", 500",
    RecordedLog.RELEASE_0_9_0 + ", 500"
  })
  void allRecordedLogs_giveTheReleasedOutput(String recording, int count, @TempDir Path directory)
      throws IOException {
    RecordedLog.forEach(
        recording, count, log -> log.replay(directory.resolve("store"), /* hasListener= */ true));
  }
}
