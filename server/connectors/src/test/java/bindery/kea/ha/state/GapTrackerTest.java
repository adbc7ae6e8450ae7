package bindery.kea.ha.state;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which time is reported as missing after a wait for the feeder's name. */
final class GapTrackerTest {
  private static final Instant WAIT_BEGAN = Instant.parse("2026-01-01T00:00:00Z");
  private static final Instant FIRST_GRANT = Instant.parse("2026-02-01T00:00:00Z");

  @TempDir private Path directory = Path.of("");

  private GapTracker start() throws IOException {
    return new GapTracker(directory, new HaMetrics(new PrometheusRegistry()), Scheduler.system());
  }

  @Test
  void takeover_movesTheGapToTheFirstUnfedGrant() throws IOException {
    try (GapTracker gaps = start()) {
      gaps.open("waiting", WAIT_BEGAN);

      gaps.onTakeover(Optional.of(FIRST_GRANT));

      assertThat(gaps.currentGap().map(GapTracker.Gap::since)).contains(FIRST_GRANT);
    }
  }

  @Test
  void idleWait_isNotInherited() throws IOException {
    try (GapTracker gaps = start()) {
      gaps.open("waiting", WAIT_BEGAN);
      gaps.forgetIdleWait();
    }
    try (GapTracker gaps = start()) {
      assertThat(gaps.currentGap()).isEmpty();
    }
  }

  @Test
  void takeover_keepsTheGapOfAnEarlierRun() throws IOException {
    try (GapTracker gaps = start()) {
      gaps.open("waiting", WAIT_BEGAN);
    }
    try (GapTracker gaps = start()) {
      gaps.forgetIdleWait();
    }
    try (GapTracker gaps = start()) {
      gaps.onTakeover(Optional.of(FIRST_GRANT));

      assertThat(gaps.currentGap().map(GapTracker.Gap::since)).contains(WAIT_BEGAN);
    }
  }
}
