package bindery.store.apply;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays random logs that a release has applied, and expects that release's results, rows and
 * listener events, byte for byte. Replicas of different versions depend on this.
 */
final class ReleasedRulesTest {
  private static final int NEW_CLUSTERS = 184;
  private static final int UPGRADED_CLUSTERS = 150;

  /** The number of logs of each recording that the first of its two tests replays. */
  private static final int FIRST_LOGS = 48;

  private final Path store;

  ReleasedRulesTest(@TempDir Path directory) {
    store = directory.resolve("store");
  }

  @Test
  void firstLogsOfNewClusters_giveTheReleasedOutput() throws IOException {
    replayNewClusters(0, FIRST_LOGS);
  }

  @Test
  @Tag("slow")
  void laterLogsOfNewClusters_giveTheReleasedOutput() throws IOException {
    replayNewClusters(FIRST_LOGS, NEW_CLUSTERS);
  }

  @Test
  @Tag("slow")
  void firstLogsOnRowsOfOlderLevels_giveTheReleasedOutput() throws IOException {
    replayUpgradedClusters(0, FIRST_LOGS);
  }

  @Test
  @Tag("slow")
  void laterLogsOnRowsOfOlderLevels_giveTheReleasedOutput() throws IOException {
    replayUpgradedClusters(FIRST_LOGS, UPGRADED_CLUSTERS);
  }

  private void replayNewClusters(int from, int to) throws IOException {
    RecordedLog.forEach(RecordedLog.RELEASE_0_9_0, from, to, this::replay);
  }

  private void replayUpgradedClusters(int from, int to) throws IOException {
    List<RecordedRows> starts = RecordedRows.read(RecordedRows.RELEASE_1_0_0, to);
    RecordedLog.forEach(
        RecordedLog.RELEASE_1_0_0,
        from,
        to,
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
