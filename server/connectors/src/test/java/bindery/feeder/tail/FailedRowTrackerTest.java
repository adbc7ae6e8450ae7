package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.FeedEntry.LineRange;
import bindery.v1.Finding;
import java.time.Duration;
import java.util.List;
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
      add(lease);
    }
    return tracker.endResync(failedLeases.length == 0);
  }

  @Test
  void isResyncDue_failureWhileTailing_isTrueAfterOneMinute() {
    resync(true);
    assertThat(add("a")).isTrue();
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
    add("a");
    advanceClock(FailedRowTracker.RESYNC_DELAY_MIN);
    assertThat(tracker.isResyncDue()).isTrue();
    assertThat(resync(false, "a")).isFalse();

    assertThat(add("a")).isFalse();
    advanceClock(Duration.ofDays(1));
    assertThat(tracker.isResyncDue()).isFalse();
  }

  @Test
  void isResyncDue_repeatedNewFailures_backsOff() {
    resync(true);
    int resyncs = 0;
    for (int minute = 0; minute < 24 * 60; minute++) {
      add("lease " + minute);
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

    add("b");
    assertThat(tracker.mayCleanupHelp()).isTrue();
  }

  @Test
  void add_overLimit_triggersNoResync() {
    tracker.beginResync(true);
    for (int i = 0; i < FailedRowTracker.LEASES_MAX; i++) {
      add("lease " + i);
    }
    tracker.endResync(false);
    assertThat(add("another")).isTrue();
    advanceClock(Duration.ofDays(1));
    assertThat(tracker.isResyncDue()).isFalse();
  }

  private boolean add(String lease) {
    return tracker.add(lease, LineRange.of("leases.csv", 7), "bad " + lease);
  }

  private List<String> problems() {
    return tracker.findings().stream().map(each -> each.getMessage().split("\\. ", -1)[0]).toList();
  }

  @Test
  void finding_followsTheFirstRowUntilAResyncIsComplete() {
    assertThat(problems()).isEmpty();
    add("a");
    add("b");
    assertThat(problems()).containsExactly("leases.csv:7: bad a");

    tracker.beginResync(true);
    tracker.add("b", LineRange.of("leases.csv.2", 3), "bad b");
    assertThat(problems()).containsExactly("leases.csv:7: bad a");
    tracker.endResync(false);
    assertThat(problems()).containsExactly("leases.csv.2:3: bad b");

    tracker.beginResync(true);
    tracker.endResync(true);
    assertThat(problems()).isEmpty();
  }

  @Test
  void finding_withALongReasonAndControlCharacters_isOneThatNodesAccept() {
    add("\n\u001b".repeat(2_000));

    Finding finding = tracker.findings().get(0);
    assertThat(finding.getMessage()).hasSizeLessThanOrEqualTo(1_000).doesNotContain("\n", "\u001b");
    assertThat(finding.getMessage()).contains("history is unknown", "reload the feeder");
    assertThat(finding.getHidesLeases()).isTrue();
    assertThat(finding.getMissesUpdates()).isFalse();
  }
}
