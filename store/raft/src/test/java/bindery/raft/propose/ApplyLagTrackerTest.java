package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.Progress;
import bindery.raft.model.ApplyLag;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Checks the apply lag on a simulated clock. */
final class ApplyLagTrackerTest {
  private long committed;
  private long applied;
  private long millis;
  private final ApplyLagTracker tracker =
      new ApplyLagTracker(
          () -> committed, () -> applied, () -> TimeUnit.MILLISECONDS.toNanos(millis));

  private ApplyLag at(long nowMillis, long committedIndex, long appliedIndex) {
    millis = nowMillis;
    committed = committedIndex;
    applied = appliedIndex;
    return tracker.lag();
  }

  @Test
  void commitIndex_isMaxOfLocalAndPeersApplied() {
    List<Progress> peers = List.of(Progress.newBuilder().setAppliedIndex(5_101).build());

    assertThat(ApplyLagTracker.commitIndex(100, peers)).isEqualTo(5_101);
    assertThat(ApplyLagTracker.commitIndex(5_200, peers)).isEqualTo(5_200);
  }

  @Test
  void lag_firstEntryAfterALongPause_isNotLate() {
    assertThat(at(0, 5, 5)).isEqualTo(ApplyLag.NONE);

    assertThat(at(600_000, 6, 5)).isEqualTo(new ApplyLag(1, 0, false));
  }

  @Test
  void lag_isTheAgeOfTheOldestUnappliedEntry_andBehindHasHysteresis() {
    at(0, 100, 0);
    at(1_000, 200, 10);
    assertThat(at(2_999, 300, 20)).isEqualTo(new ApplyLag(280, 2_999, false));
    assertThat(at(3_000, 300, 30)).isEqualTo(new ApplyLag(270, 3_000, true));
    assertThat(at(3_100, 300, 150)).isEqualTo(new ApplyLag(150, 2_100, true));
    assertThat(at(3_200, 300, 250)).isEqualTo(new ApplyLag(50, 201, false));
    assertThat(at(3_300, 300, 300)).isEqualTo(ApplyLag.NONE);
  }

  @Test
  void lag_behindForHours_staysAccurateWithFewerSamples() {
    for (int second = 1; second <= 20_000; second++) {
      at(1_000L * second, second, 0);
    }

    assertThat(at(20_000_000, 20_000, 0)).isEqualTo(new ApplyLag(20_000, 19_999_000, true));
    assertThat(at(20_000_000, 20_000, 19_000).millis()).isBetween(990_000L, 1_000_000L);
  }
}
