package bindery.kea.ha.state;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.feeder.GapTracker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which time is reported as missing after a wait for the feeder's name. */
@SuppressWarnings("try") // a run only needs to be closed
final class GapFileTest {
  private static final Instant WAIT_BEGAN = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant FIRST_GRANT = Instant.parse("2026-02-01T00:00:00Z");

  @TempDir private Path directory = Path.of("");

  private GapTracker gaps = new GapTracker(Scheduler.system());

  private GapFile start() throws IOException {
    gaps = new GapTracker(Scheduler.system());
    return GapFile.open(directory, gaps, Scheduler.system());
  }

  @Test
  void takeover_movesTheGapToTheFirstUnfedGrant() throws IOException {
    try (GapFile file = start()) {
      gaps.open("waiting", WAIT_BEGAN);

      file.onTakeover(FIRST_GRANT);

      assertThat(gaps.currentGap().map(GapTracker.Gap::since)).contains(FIRST_GRANT);
    }
  }

  @Test
  void idleWait_isNotInherited() throws IOException {
    try (GapFile file = start()) {
      gaps.open("waiting", WAIT_BEGAN);
      file.forgetIdleWait();
    }
    try (GapFile file = start()) {
      assertThat(gaps.currentGap()).isEmpty();
    }
  }

  @Test
  void takeover_keepsTheGapOfAnEarlierRun() throws IOException {
    try (GapFile file = start()) {
      gaps.open("waiting", WAIT_BEGAN);
    }
    try (GapFile file = start()) {
      file.forgetIdleWait();
    }
    try (GapFile file = start()) {
      file.onTakeover(FIRST_GRANT);

      assertThat(gaps.currentGap().map(GapTracker.Gap::since)).contains(WAIT_BEGAN);
    }
  }
}
