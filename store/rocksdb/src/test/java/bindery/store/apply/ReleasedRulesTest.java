package bindery.store.apply;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Replays random logs that a release has applied, and expects that release's results, rows and
 * listener events, byte for byte. Replicas of different versions depend on this.
 *
 * <p>{@link ReleasedRulesLong} replays the whole recording.
 */
final class ReleasedRulesTest {
  @ParameterizedTest
  @CsvSource({
    RecordedLog.RELEASE_0_6_0 + ", 64",
    RecordedLog.RELEASE_0_8_0 + ", 32",
    RecordedLog.RELEASE_0_9_0 + ", 32"
  })
  void recordedLogs_giveTheReleasedOutput(String recording, int count, @TempDir Path directory)
      throws IOException {
    // A store without a listener skips some work, which must change no row.
    RecordedLog.forEach(
        recording,
        count,
        log -> log.replay(directory.resolve("store"), /* hasListener= */ log.seed() % 5 != 4));
  }
}
