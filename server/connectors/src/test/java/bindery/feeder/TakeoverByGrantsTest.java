package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.CheckFeederResponse;
import bindery.v1.CheckFeederResponse.SessionState;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import bindery.v1.SessionGrants;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the name goes to the feeder whose server serves the clients. Each test begins after
 * two minutes of waiting, and makes one check for each simulated second.
 */
final class TakeoverByGrantsTest {
  private static final int NEVER = -1;
  private static final int HOUR = 3_600;

  private long seconds = 1_800_000_000;
  private final CheckFeederResponse.Builder other =
      CheckFeederResponse.newBuilder()
          .setSession(7)
          .setEpoch(70)
          .setInstance(2)
          .setLongRunning(true)
          .setState(SessionState.ACTIVE);
  private final FeederNameGuard guard =
      new FeederNameGuard(
          request -> other.build(), "kea1", "kea-csv", () -> TimeUnit.SECONDS.toNanos(seconds));
  private final UnfedGrants own = guard.unfedGrants().orElseThrow();

  @BeforeEach
  void waitBesideAServingRival() throws Exception {
    for (int i = 0; i < 120; i++) {
      otherGrants();
    }
    assertThat(guard.request().getNeedsReload()).isTrue();
  }

  private void otherGrants() throws Exception {
    SessionGrants.Builder grants = other.getGrantsBuilder();
    grants.setCount(grants.getCount() + 1).setNewestCltt(seconds);
    assertThat(takesOverAfter(1)).isEqualTo(NEVER);
  }

  /** Returns after how many seconds the feeder takes the name. */
  private int takesOverAfter(int secondsMax) throws Exception {
    for (int i = 1; i <= secondsMax; i++) {
      seconds++;
      if (other.getState() == SessionState.ACTIVE) {
        other.setConfirmedUntil(seconds);
      }
      if (guard.mayWrite()) {
        return i;
      }
    }
    return NEVER;
  }

  private static Exchange exchange(int client, long cltt, LeaseUpdate.Operation operation) {
    return Exchange.newBuilder()
        .setClient(ByteString.copyFromUtf8("client" + client))
        .setCltt(cltt)
        .addLeases(LeaseUpdate.newBuilder().setOperation(operation))
        .build();
  }

  private void serve(int firstClient, int clients) {
    for (int i = 0; i < clients; i++) {
      own.addLive(exchange(firstClient + i, seconds, LeaseUpdate.Operation.PUT));
    }
  }

  private void findInFile(int clients, long cltt) {
    for (int i = 0; i < clients; i++) {
      own.addStored(exchange(i, cltt, LeaseUpdate.Operation.PUT));
    }
  }

  private Optional<Instant> missingSince() {
    return guard.consumeTakeover().orElseThrow().missingSince();
  }

  @Test
  void feederOfADeadServer_isDisplacedAMinuteAfterItsLastGrant() throws Exception {
    Instant first = Instant.ofEpochSecond(seconds);
    serve(1, 10);

    assertThat(takesOverAfter(HOUR)).isEqualTo(60);
    assertThat(guard.feederId(71).replacesInstance()).hasValue(2);
    assertThat(missingSince()).contains(first);
  }

  @Test
  void rivalThatHasLeft_isReplacedAtTheTenthClient_withoutReportingAGap() throws Exception {
    other.setState(SessionState.CLOSED);
    serve(1, 9);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);

    serve(10, 1);

    assertThat(takesOverAfter(HOUR)).isOne();
    assertThat(missingSince()).isEmpty();
  }

  @Test
  void fewTestClients_neverWin_howeverOftenTheyRenewOrOtherLeasesExpire() throws Exception {
    for (SessionState state : SessionState.values()) {
      if (state != SessionState.UNRECOGNIZED) {
        other.setState(state);
        for (int i = 0; i < 20; i++) {
          serve(1, 3);
          own.addLive(exchange(100 + i, seconds, LeaseUpdate.Operation.END));
          assertThat(takesOverAfter(30)).isEqualTo(NEVER);
        }
      }
    }
  }

  @Test
  void testClientsBeforeAMove_doNotPreventIt() throws Exception {
    Instant first = Instant.ofEpochSecond(seconds);
    serve(1, 3);
    takesOverAfter(10);
    otherGrants();
    serve(4, 9);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);

    serve(13, 1);

    assertThat(takesOverAfter(HOUR)).isOne();
    assertThat(missingSince()).contains(first);
  }

  @Test
  void testClientsOfEarlierDays_neitherPreventAMoveNorHideHistory() throws Exception {
    for (int day = 0; day < 5; day++) {
      serve(3 * day, 3);
      takesOverAfter(HOUR);
      otherGrants();
    }
    Instant moved = Instant.ofEpochSecond(seconds);

    serve(100, 10);

    assertThat(takesOverAfter(HOUR)).isEqualTo(60);
    assertThat(missingSince()).contains(moved);
  }

  @Test
  void reloadOfAStandbyWithTheSameLeases_hidesOnlyTheLastMinutes() throws Exception {
    Instant start = Instant.ofEpochSecond(seconds);
    for (int i = 0; i < HOUR; i++) {
      serve(i, 1);
      otherGrants();
    }
    long crash = other.getGrants().getNewestCltt();
    other.setState(SessionState.CLOSED);
    guard.reload();

    assertThat(takesOverAfter(HOUR)).isEqualTo(5);

    assertThat(guard.consumeTakeover())
        .contains(
            new FeederNameGuard.Takeover(
                Optional.of(Instant.ofEpochSecond(crash - 300)), Optional.of(start)));
  }

  @Test
  void fileThatIsCopiedWhileTheOtherFeederIsDown_winsOnlyWithALiveGrant() throws Exception {
    other.setState(SessionState.CLOSED);
    takesOverAfter(600);
    own.onFileCopied();
    findInFile(100, seconds);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);

    serve(1, 1);

    assertThat(takesOverAfter(HOUR)).isOne();
  }

  @Test
  void serversThatHaveBothServed_needAReload() throws Exception {
    serve(1, 50);
    assertThat(takesOverAfter(30)).isEqualTo(NEVER);
    otherGrants();
    serve(51, 50);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);
    other.setState(SessionState.CLOSED);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);

    assertThat(guard.reload()).isTrue();

    assertThat(takesOverAfter(HOUR)).isOne();
  }

  @Test
  void backlogOfTheOldServer_doesNotCountAsServingTogether() throws Exception {
    long crash = seconds;
    takesOverAfter(10);
    serve(1, 10);
    takesOverAfter(10);
    other.getGrantsBuilder().setCount(1_000).setNewestCltt(crash);

    assertThat(takesOverAfter(HOUR)).isEqualTo(61);
  }

  @Test
  void copiedLeases_doNotCount_butLaterOnesInTheFileDo() throws Exception {
    long copied = other.getGrants().getNewestCltt();
    findInFile(1_000, copied);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);

    findInFile(10, copied + 20);

    assertThat(takesOverAfter(HOUR)).isOne();
    assertThat(missingSince()).contains(Instant.ofEpochSecond(copied + 20));
  }

  @Test
  void fileThatIsCopiedAgainAndAgain_neitherWinsNorPreventsAFailover() throws Exception {
    for (int i = 0; i < 5; i++) {
      findInFile(20, seconds); // the other feeder's report is a moment behind
      otherGrants();
      assertThat(takesOverAfter(300)).isEqualTo(NEVER);
    }
    long lastGrant = other.getGrants().getNewestCltt();

    serve(100, 10);

    assertThat(takesOverAfter(HOUR)).isOne();
    assertThat(missingSince()).contains(Instant.ofEpochSecond(lastGrant + 1));
  }

  @Test
  void sessionWithoutAResync_provesNothingAboutEarlierLeases() {
    UnfedGrants fresh = new UnfedGrants();
    fresh.onOtherGrants(SessionGrants.newBuilder().setObservedSince(seconds).build());
    for (int i = 0; i < 50; i++) {
      fresh.addStored(exchange(i, seconds - i, LeaseUpdate.Operation.PUT));
    }

    assertThat(fresh.servesAlone()).isFalse();
    assertThat(fresh.first()).isEmpty();
  }

  @Test
  void rivalInALongResync_isNotIdle() throws Exception {
    serve(1, 10);
    for (int i = 0; i < 10; i++) {
      other.getGrantsBuilder().setCount(1_000 + i);
      assertThat(takesOverAfter(50)).isEqualTo(NEVER);
    }
  }

  @Test
  void reconnectingRival_staysIdle() throws Exception {
    serve(1, 10);
    takesOverAfter(30);
    other.setSession(8).setGrants(SessionGrants.newBuilder().setObservedSince(seconds));

    assertThat(takesOverAfter(HOUR)).isEqualTo(30);
  }

  @Test
  void olderNode_whichReportsNoConfirmations_leavesTheUnfedGrantsKnown() throws Exception {
    Instant first = Instant.ofEpochSecond(seconds);
    serve(1, 3);
    other.setState(SessionState.CLOSED).clearGrants().clearConfirmedUntil();
    guard.reload();

    assertThat(takesOverAfter(HOUR)).isEqualTo(5);

    assertThat(guard.consumeTakeover().orElseThrow().unfedSince()).contains(first);
  }

  @Test
  void importAndSessionAtAnOlderNode_areNotDisplaced() throws Exception {
    serve(1, 10);
    other.setLongRunning(false);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);
    other.setLongRunning(true).clearGrants();
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);
  }

  @Test
  void feederThatLostItsClients_doesNotReturnWhileTheOtherRestarts() {
    TakeoverPolicy displaced = new TakeoverPolicy(true);
    assertThat(displaced.mayTakeOver(other.setTookOver(true).build(), 0)).isFalse();

    other.setState(SessionState.CLOSED);

    assertThat(displaced.mayTakeOver(other.build(), TimeUnit.SECONDS.toNanos(30))).isFalse();
  }
}
