package bindery.store.apply;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the check of {@link ReleasedRulesTest} on all recorded logs. Run by {@code verify --long}.
 */
final class ReleasedRulesLong {
  @Test
  void allRecordedLogs_giveTheReleasedOutput(@TempDir Path directory) throws IOException {
    RecordedLog.forEach(
        RecordedLog.RELEASE_0_6_0,
        2_000,
        log -> log.replay(directory.resolve("store"), /* hasListener= */ true));
  }
}
