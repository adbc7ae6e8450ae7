package bindery.store.apply;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays random logs that a release has applied, and expects that release's results, rows and
 * listener events, byte for byte. Replicas of different versions depend on this.
 */
final class ReleasedRulesTest {
  private static final int NEW_CLUSTERS = 184;
  private static final int UPGRADED_CLUSTERS = 150;

  private final Path store;

  ReleasedRulesTest(@TempDir Path directory) {
    store = directory.resolve("store");
  }

  @Test
  void logsOfNewClusters_giveTheReleasedOutput() throws IOException {
    RecordedLog.forEach(RecordedLog.RELEASE_0_9_0, NEW_CLUSTERS, this::replay);
  }

  @Test
  void logsOnRowsOfOlderLevels_giveTheReleasedOutput() throws IOException {
    List<RecordedRows> starts = RecordedRows.read(RecordedRows.RELEASE_1_0_0, UPGRADED_CLUSTERS);
    RecordedLog.forEach(
        RecordedLog.RELEASE_1_0_0,
        UPGRADED_CLUSTERS,
        log -> {
          starts.get(log.seed()).createStore(store);
          replay(log);
        });
  }

  private void replay(RecordedLog log) throws IOException {
    // A store without a listener skips some work, which must change no row.
    log.replay(store, /* hasListener= */ log.seed() % 5 != 4);
  }
}
