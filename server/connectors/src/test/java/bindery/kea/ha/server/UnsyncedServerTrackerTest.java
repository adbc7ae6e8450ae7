package bindery.kea.ha.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when, and for how long, a server counts as holding leases unknown to its partner. */
class UnsyncedServerTrackerTest {
  private static final URI KEA = URI.create("http://192.0.2.1:8005/");
  private static final long NOW = 1_800_000_000;
  private static final long DAY = 86_400;

  private final Path directory;

  UnsyncedServerTrackerTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void server_servedAlone_isUnsyncedForLongestLifetime() {
    UnsyncedServerTracker tracker = new UnsyncedServerTracker(directory);
    assertThat(tracker.isUnsynced(KEA, NOW)).isFalse();
    tracker.recordStatus(KEA, true, 0, NOW);
    tracker.recordStatus(KEA, false, 0, NOW + 10);
    assertThat(tracker.isUnsynced(KEA, NOW + 1_000_000)).as("of an unknown length").isTrue();
    tracker.setLongestLifetime(0); // the reconciliation found no leases
    assertThat(tracker.isUnsynced(KEA, NOW + 1_000_000)).isTrue();
    tracker.setLongestLifetime(7_200);
    assertThat(tracker.isUnsynced(KEA, NOW + DAY)).isTrue();
    assertThat(tracker.isUnsynced(KEA, NOW + DAY + 1)).isFalse();
    tracker.setLongestLifetime(2 * DAY);
    assertThat(tracker.isUnsynced(KEA, NOW + 2 * DAY)).isTrue();
  }

  @Test
  void server_withUnsentUpdates_isUnsyncedSinceLastIncrease() {
    UnsyncedServerTracker tracker = new UnsyncedServerTracker(directory);
    tracker.setLongestLifetime(DAY);
    tracker.recordStatus(KEA, false, 7, NOW);
    tracker.recordStatus(KEA, false, 7, NOW + 90); // Kea never resets the count
    assertThat(tracker.isUnsynced(KEA, NOW + DAY)).isTrue();
    assertThat(tracker.isUnsynced(KEA, NOW + DAY + 1)).isFalse();
    tracker.recordStatus(KEA, false, 8, NOW + DAY);
    assertThat(tracker.isUnsynced(KEA, NOW + 2 * DAY)).isTrue();
  }

  @Test
  void restart_keepsStateUntilItExpires() {
    new UnsyncedServerTracker(directory).recordStatus(KEA, true, 0, NOW);
    UnsyncedServerTracker reloaded = new UnsyncedServerTracker(directory);
    assertThat(reloaded.isUnsynced(KEA, NOW + 50)).isTrue();
    reloaded.setLongestLifetime(DAY);
    reloaded.recordStatus(KEA, false, 0, NOW + DAY + 1);
    assertThat(new UnsyncedServerTracker(directory).isUnsynced(KEA, NOW + DAY + 2)).isFalse();
  }
}
