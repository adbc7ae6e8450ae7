package bindery.raft.task;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.raft.ratis.FollowerAppenders.Delivery;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when connections are renewed, with one observation for each second. */
final class ConnectionStallDetectorTest {
  private final ConnectionStallDetector detector =
      new ConnectionStallDetector(Duration.ofSeconds(1));
  private long deliveries;

  @Test
  void observeNoLeader_longOutage_renewsWithBackoffUntilThereIsALeader() {
    assertThat(renewals(300, detector::observeNoLeader))
        .containsExactly(3, 9, 21, 45, 93, 189, 285);
    assertThat(detector.receivesOnlyHeartbeats()).isFalse();

    detector.observeHealthy();
    assertThat(renewals(5, detector::observeNoLeader)).containsExactly(3);
  }

  @Test
  void observeNoLeader_longElectionTimeout_waitsLonger() {
    ConnectionStallDetector patient = new ConnectionStallDetector(Duration.ofSeconds(10));

    assertThat(renewals(60, patient::observeNoLeader)).containsExactly(30);
  }

  @Test
  void receivesOnlyHeartbeats_renewalDoesNotHelp_isTrueAfterASecondTimeout() {
    assertThat(stall(5, true)).containsExactly(3);
    assertThat(detector.receivesOnlyHeartbeats()).isFalse();

    detector.observePending(new Delivery(deliveries, true));
    assertThat(detector.receivesOnlyHeartbeats()).isTrue();

    stall(0, true);
    assertThat(detector.receivesOnlyHeartbeats()).isFalse();
  }

  @Test
  void observePending_entriesKeepArriving_neverRenews() {
    for (int request = 0; request < 1_000; request++) {
      assertThat(stall(2, true)).isEmpty();
    }
  }

  @Test
  void observePending_everyRequestTakesTenSeconds_adaptsDuringTheFirst() {
    assertThat(stall(10, true)).containsExactly(3, 9);

    for (int request = 0; request < 1_000; request++) {
      assertThat(stall(10, true)).isEmpty();
      assertThat(detector.receivesOnlyHeartbeats()).isFalse();
    }
  }

  @Test
  void observePending_lineIsFastForTenMinutes_usesTheInitialTimeout() {
    stall(10, true);
    for (int second = 0; second < 600; second++) {
      detector.observeHealthy();
    }

    assertThat(stall(5, true)).containsExactly(3);
  }

  @Test
  void observePending_memberIsFrozen_neitherCountsAgainstTheLeaderNorRaisesTheTimeout() {
    assertThat(stall(30, false)).containsExactly(3, 9, 21);
    assertThat(detector.receivesOnlyHeartbeats()).isFalse();

    assertThat(stall(5, true)).containsExactly(3);
  }

  /** Delivers one request, and then nothing for that long. Returns the times of the renewals. */
  private List<Integer> stall(int seconds, boolean answersHeartbeats) {
    Delivery delivery = new Delivery(++deliveries, answersHeartbeats);
    return renewals(seconds, () -> detector.observePending(delivery));
  }

  private static List<Integer> renewals(int seconds, BooleanSupplier observe) {
    return IntStream.rangeClosed(0, seconds)
        .filter(second -> observe.getAsBoolean())
        .boxed()
        .toList();
  }
}
