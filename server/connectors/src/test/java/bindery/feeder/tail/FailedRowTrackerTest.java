package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when failed rows trigger a resync, with a fake clock. */
final class FailedRowTrackerTest {
  private long nanos = 1;
  private final FailedRowTracker tracker = new FailedRowTracker(() -> nanos);

  private void advanceClock(Duration time) {
    nanos += time.toNanos();
  }

  private boolean resync(boolean isAfterCleanUp, String... failedLeases) {
    tracker.beginResync(isAfterCleanUp);
    for (String lease : failedLeases) {
      tracker.add(lease);
    }
    return tracker.endResync(failedLeases.length == 0);
  }

  @Test
  void isResyncDue_failureWhileTailing_isTrueAfterOneMinute() {
    resync(true);
    assertThat(tracker.add("a")).isTrue();
    advanceClock(Duration.ofSeconds(59));
    assertThat(tracker.isResyncDue()).isFalse();
    advanceClock(Duration.ofSeconds(1));
    assertThat(tracker.isResyncDue()).isTrue();

    resync(false);
    advanceClock(Duration.ofDays(1));
    assertThat(tracker.isResyncDue()).isFalse();
  }

  @Test
  void isResyncDue_permanentFailure_isTrueOnlyOnce() {
    resync(true);
    tracker.add("a");
    advanceClock(FailedRowTracker.RESYNC_DELAY_MIN);
    assertThat(tracker.isResyncDue()).isTrue();
    assertThat(resync(false, "a")).isFalse();

    assertThat(tracker.add("a")).isFalse();
    advanceClock(Duration.ofDays(1));
    assertThat(tracker.isResyncDue()).isFalse();
  }

  @Test
  void isResyncDue_repeatedNewFailures_backsOff() {
    resync(true);
    int resyncs = 0;
    for (int minute = 0; minute < 24 * 60; minute++) {
      tracker.add("lease " + minute);
      advanceClock(Duration.ofMinutes(1));
      if (tracker.isResyncDue()) {
        resyncs++;
        resync(false, "lease " + minute);
      }
    }
    assertThat(resyncs).isBetween(24, 24 + 6);
  }

  @Test
  void mayCleanupHelp_failureSurvivesCleanup_isFalseUntilNewFailure() {
    assertThat(resync(true, "a")).isTrue();
    assertThat(tracker.mayCleanupHelp()).isTrue();
    assertThat(resync(false, "a")).isFalse();
    assertThat(tracker.mayCleanupHelp()).isTrue(); // Kea has not cleaned up since
    assertThat(resync(true, "a")).isFalse();
    assertThat(tracker.mayCleanupHelp()).isFalse();

    tracker.add("b");
    assertThat(tracker.mayCleanupHelp()).isTrue();
  }

  @Test
  void add_overLimit_triggersNoResync() {
    tracker.beginResync(true);
    for (int i = 0; i < FailedRowTracker.LEASES_MAX; i++) {
      tracker.add("lease " + i);
    }
    tracker.endResync(false);
    assertThat(tracker.add("another")).isTrue();
    advanceClock(Duration.ofDays(1));
    assertThat(tracker.isResyncDue()).isFalse();
  }
}
