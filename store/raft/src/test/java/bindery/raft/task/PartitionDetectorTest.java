package bindery.raft.task;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.peer.v1.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

final class PartitionDetectorTest {
  private final PartitionDetector detector = new PartitionDetector();

  private static Progress connectedTo(String... voters) {
    return Progress.newBuilder().addAllConnectedVoters(List.of(voters)).build();
  }

  // Observes once a second, and returns the seconds at which a transfer is due.
  private List<Integer> transfers(int from, int to, IntFunction<Set<String>> better) {
    List<Integer> due = new ArrayList<>();
    for (int second = from; second < to; second++) {
      if (!detector.observe(better.apply(second), Duration.ofSeconds(second).toNanos()).isEmpty()) {
        due.add(second);
      }
    }
    return due;
  }

  @Test
  void isBetterConnected_moreVotersThanTheLeader_isTrue() {
    assertThat(PartitionDetector.isBetterConnected(connectedTo("n1", "n2"), 1, 2)).isTrue();
    assertThat(PartitionDetector.isBetterConnected(connectedTo("n2"), 0, 2)).isTrue();
  }

  @Test
  void isBetterConnected_sameNumberBecauseAMemberIsDown_isFalse() {
    assertThat(PartitionDetector.isBetterConnected(connectedTo("n1"), 1, 2)).isFalse();
  }

  @Test
  void isBetterConnected_noMajorityOfFive_isFalse() {
    assertThat(PartitionDetector.isBetterConnected(connectedTo("n2"), 0, 3)).isFalse();
  }

  @Test
  void observe_occasionalLateHeartbeat_neverTransfers() {
    assertThat(transfers(0, 600, second -> second % 5 == 0 ? Set.of() : Set.of("n3"))).isEmpty();
  }

  @Test
  void observe_betterVoterKeepsChanging_neverTransfers() {
    assertThat(transfers(0, 600, second -> Set.of(second / 3 % 2 == 0 ? "n2" : "n3"))).isEmpty();
  }

  @Test
  void observe_oneVoterBetterForTheWholeDelay_returnsOnlyThatVoter() {
    assertThat(transfers(0, 4, second -> Set.of("n3"))).isEmpty();
    assertThat(detector.observe(Set.of("n2", "n3"), Duration.ofSeconds(4).toNanos()))
        .containsExactly("n3");
  }

  @Test
  void observe_repeatedTransfers_backOffUntilAQuietPeriod() {
    assertThat(transfers(0, 1_200, second -> Set.of("n3")))
        .containsExactly(4, 13, 30, 63, 128, 257, 514, 815, 1_116);
    assertThat(transfers(1_200, 2_100, second -> Set.of())).isEmpty();
    assertThat(transfers(2_100, 2_110, second -> Set.of("n3"))).containsExactly(2_104);
  }
}
