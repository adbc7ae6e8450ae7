package bindery.store.history;

import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Settings;
import bindery.store.DifferingLeases;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that diagnostics and history judge a lease by the clock of a server that is behind. */
final class SlowServerClockTest extends TimelineTestBase {
  private static final long BEHIND = 2 * DAY;

  private final ApplyFixture.Feed kea;

  SlowServerClockTest(@TempDir Path directory) {
    super(directory);
    kea = start();
    heartbeat(10);
    send(kea, 10, at(10 - BEHIND, X).put(P, 100, 100).item());
  }

  private void heartbeat(long time) {
    cluster.setNow(NOW + time);
    assertThat(kea.sendWithClock(alive(0), NOW + time - BEHIND).hasRefusal()).isFalse();
  }

  private List<DifferingLeases> differing() {
    try (StoreView view = cluster.view()) {
      return DifferingLeases.findAll(view, view.sources().get(0));
    }
  }

  @Test
  void difference_isReportedUntilTheLeaseExpiresAtTheServer() {
    send(cluster.feed("kea", "partner"), 20, alive(0));
    resync(kea, 30, at(-BEHIND, X).put(P, 100, 100).current());
    assertThat(differing()).hasSize(1);

    heartbeat(110);
    assertThat(differing()).isEmpty();
  }

  @Test
  void takeoverOfALiveLease_isCounted() {
    send(cluster.feed("other", "one"), 20, at(20, Y).put(P).item());

    try (StoreView view = cluster.view()) {
      assertThat(view.observation(view.sources().get(1)).takeovers()).isEqualTo(1);
    }
  }

  @Test
  void purgedLease_staysInTheHistory() {
    cluster.settings(Settings.newBuilder().setRetainHistorySeconds(2 * DAY));
    heartbeat(DAY + 200);
    purgeAt(DAY + 200);

    assertThat(cluster.binding(0, X)).isEmpty();
    assertThat(periods(50, 50)).hasSize(1);
  }
}
