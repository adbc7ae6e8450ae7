package bindery.store.apply;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays random logs that a release has applied, and expects that release's results, rows and
 * listener events, byte for byte. Replicas of different versions depend on this.
 *
 * <p>{@link ReleasedRulesLong} replays the whole recording.
 */
final class ReleasedRulesTest {
  @Test
  void recordedLogs_giveTheReleasedOutput(@TempDir Path directory) throws IOException {
    // A store without a listener skips some work, which must change no row.
    RecordedLog.forEach(
        RecordedLog.RELEASE_0_6_0,
        64,
        log -> log.replay(directory.resolve("store"), /* hasListener= */ log.seed() % 5 != 4));
  }
}
