package bindery.raft.task;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.Progress;
import bindery.raft.peer.PeerHeartbeats;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplicationStallDetectorTest {
  private static final List<String> OTHERS = List.of("n2", "n3");
  private static final long COMMITTED = 100;

  private final Map<String, PeerHeartbeats.Reply> replies = new HashMap<>();
  private boolean hasUndeliveredEntries;
  private final ReplicationStallDetector detector =
      new ReplicationStallDetector(
          name -> Optional.ofNullable(replies.get(name)),
          name -> hasUndeliveredEntries,
          Duration.ofMillis(500));

  @Test
  void findStalled_followerStuck_reportsItAfterTimeout() {
    assertThat(followerStalledAt(0, 90, false)).isFalse();
    assertThat(followerStalledAt(9, 90, false)).isFalse();
    assertThat(followerStalledAt(11, 90, false)).isTrue();
  }

  @Test
  void findStalled_stuckAgain_doublesTimeout() {
    followerStalledAt(0, 90, false);
    assertThat(followerStalledAt(11, 90, false)).isTrue();
    followerStalledAt(12, 90, false);
    assertThat(followerStalledAt(31, 90, false)).isFalse();
    assertThat(followerStalledAt(33, 90, false)).isTrue();
  }

  @Test
  void findStalled_entriesDoNotReachTheFollower_reportsEachStallOnce() {
    hasUndeliveredEntries = true;
    followerStalledAt(0, 90, false);
    assertThat(followerStalledAt(11, 90, false)).isTrue();
    followerStalledAt(12, 90, false);
    assertThat(followerStalledAt(1_000, 90, false)).isFalse();

    followerStalledAt(1_001, 91, false);
    assertThat(followerStalledAt(1_100, 91, false)).isTrue();
  }

  @Test
  void findStalled_followerAdvances_isEmpty() {
    followerStalledAt(0, 90, false);
    followerStalledAt(9, 91, false);
    assertThat(followerStalledAt(15, 91, false)).isFalse();
  }

  @Test
  void findStalled_followerCaughtUpOrFetching_isEmpty() {
    followerStalledAt(0, 90, true);
    assertThat(followerStalledAt(60, 90, true)).isFalse();
    followerStalledAt(61, COMMITTED, false);
    assertThat(followerStalledAt(120, COMMITTED, false)).isFalse();
  }

  @Test
  void findStalled_followerWithAStalledDisk_isEmpty() {
    for (long seconds : new long[] {0, 60}) {
      long nanos = Duration.ofSeconds(seconds).toNanos();
      replies.put(
          "n2",
          new PeerHeartbeats.Reply(
              nanos, Progress.newBuilder().setAppliedIndex(90).setUnfitToLead(true).build()));
      replies.put(
          "n3",
          new PeerHeartbeats.Reply(
              nanos, Progress.newBuilder().setAppliedIndex(90).setCommittedIndex(95).build()));

      assertThat(detector.findStalled(OTHERS, COMMITTED, nanos)).isEmpty();
    }
  }

  @Test
  void findStalled_unreachableFollower_isEmpty() {
    followerStalledAt(0, 90, false);
    assertThat(detector.findStalled(OTHERS, COMMITTED, Duration.ofSeconds(60).toNanos())).isEmpty();
  }

  @Test
  void findStalled_afterAnHourWithoutStall_resetsTimeout() {
    followerStalledAt(0, 90, false);
    assertThat(followerStalledAt(11, 90, false)).isTrue();
    followerStalledAt(3_620, 91, false);
    assertThat(followerStalledAt(3_631, 91, false)).isTrue();
  }

  @Test
  void isLocalStalled_stuckForTwoMinutes_isTrue() {
    assertThat(localStalledAt(0, 90, false)).isFalse();
    assertThat(localStalledAt(119, 90, false)).isFalse();
    assertThat(localStalledAt(121, 90, false)).isTrue();
  }

  @Test
  void isLocalStalled_advancingFetchingOrCaughtUp_isFalse() {
    assertThat(localStalledAt(0, 90, false)).isFalse();
    assertThat(localStalledAt(100, 91, false)).isFalse();
    assertThat(localStalledAt(200, 91, false)).isFalse();
    assertThat(localStalledAt(219, 91, true)).isFalse();
    assertThat(localStalledAt(300, 91, false)).isFalse();
    assertThat(localStalledAt(338, COMMITTED, false)).isFalse();
    assertThat(localStalledAt(900, COMMITTED, false)).isFalse();
  }

  private boolean followerStalledAt(long seconds, long applied, boolean catchingUp) {
    long now = Duration.ofSeconds(seconds).toNanos();
    replies.put("n2", reply(now, COMMITTED, false));
    replies.put("n3", reply(now, applied, catchingUp));
    Set<String> stalled = detector.findStalled(OTHERS, COMMITTED, now);
    assertThat(stalled).as("the stalled members").isSubsetOf("n3");
    return !stalled.isEmpty();
  }

  private boolean localStalledAt(long seconds, long applied, boolean catchingUp) {
    long now = Duration.ofSeconds(seconds).toNanos();
    replies.put("n2", reply(now, COMMITTED, false));
    return detector.isLocalStalled(OTHERS, applied, catchingUp, now);
  }

  private static PeerHeartbeats.Reply reply(long now, long applied, boolean catchingUp) {
    return new PeerHeartbeats.Reply(
        now,
        Progress.newBuilder()
            .setAppliedIndex(applied)
            .setCommittedIndex(applied)
            .setCatchingUp(catchingUp)
            .build());
  }
}
