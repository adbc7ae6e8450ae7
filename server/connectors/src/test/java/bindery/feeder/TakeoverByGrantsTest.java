package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.TestSchedulers;
import bindery.v1.CheckFeederResponse;
import bindery.v1.CheckFeederResponse.SessionState;
import bindery.v1.SessionGrants;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that the name goes to the feeder whose server serves the clients. Each test begins after
 * two minutes of waiting, and makes one check for each simulated second. {@code GuestRulesTest}
 * tests which clients count.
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
          request -> other.build(),
          "kea1",
          "kea-csv",
          Path.of("leases"),
          FeederEnvironment.of(
              TestSchedulers.withNanoTime(() -> TimeUnit.SECONDS.toNanos(seconds)), Map.of()));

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
    other.getGuestBuilder().setName("guest").clearMovedClients();
    assertThat(takesOverAfter(1)).isEqualTo(NEVER);
  }

  /** Returns after how many seconds the feeder takes the name. */
  private int takesOverAfter(int secondsMax) throws Exception {
    for (int i = 1; i <= secondsMax; i++) {
      seconds++;
      if (guard.mayWrite()) {
        return i;
      }
    }
    return NEVER;
  }

  private void serve(int clients) {
    other.getGuestBuilder().setMovedClients(other.getGuest().getMovedClients() + clients);
  }

  private FeederNameGuard.Claim claim() {
    return guard.claim().orElseThrow();
  }

  @Test
  void secondFeeder_isAGuestUnderTheOfferedName() {
    assertThat(claim().id().feeder()).isEqualTo("guest");
    assertThat(claim().id().role().getGuestOf()).isEqualTo("kea-csv");
    assertThat(guard.request().getGuestIdentity().getName()).isEqualTo("guest");
  }

  @Test
  void feederOfADeadServer_isDisplacedAMinuteAfterItsLastGrant() throws Exception {
    serve(10);

    assertThat(takesOverAfter(HOUR)).isEqualTo(60);
    assertThat(claim().id().feeder()).isEqualTo("kea-csv");
    assertThat(claim().id().role().getReplacesInstance()).isEqualTo(2);
    assertThat(claim().id().role().getTakesOver()).isTrue();
  }

  @Test
  void sessionsAfterTheFirst_areNoTakeover() throws Exception {
    serve(10);
    takesOverAfter(HOUR);

    guard.onOpened();

    assertThat(claim().takeover()).isEmpty();
    assertThat(claim().id().role().getTakesOver()).isFalse();
  }

  @Test
  void rivalThatHasLeft_isReplacedAtTheTenthClient_withoutReportingAGap() throws Exception {
    other.setState(SessionState.CLOSED);
    serve(9);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);

    serve(1);

    assertThat(takesOverAfter(HOUR)).isOne();
    assertThat(claim().takeover().orElseThrow().missingSince()).isEmpty();
  }

  @Test
  void fewClients_neverWin() throws Exception {
    serve(3);
    for (SessionState state : SessionState.values()) {
      if (state != SessionState.UNRECOGNIZED) {
        other.setState(state);
        assertThat(takesOverAfter(600)).isEqualTo(NEVER);
      }
    }
  }

  @Test
  void serversThatHaveBothServed_needNoReload() throws Exception {
    serve(30);
    assertThat(takesOverAfter(30)).isEqualTo(NEVER);
    otherGrants();

    serve(10);

    assertThat(takesOverAfter(HOUR)).isEqualTo(60);
  }

  @Test
  void rivalInALongResync_isNotIdle() throws Exception {
    serve(10);
    for (int i = 0; i < 10; i++) {
      other.getGrantsBuilder().setCount(1_000 + i);
      assertThat(takesOverAfter(50)).isEqualTo(NEVER);
    }
  }

  @Test
  void reconnectingRival_staysIdle() throws Exception {
    serve(10);
    takesOverAfter(30);

    other.setSession(8).setGrants(SessionGrants.newBuilder().setObservedSince(seconds));

    assertThat(takesOverAfter(HOUR)).isEqualTo(30);
  }

  @Test
  void withoutAGuestName_needsAReload_andTheFeederReportsTheGap() throws Exception {
    Instant lastGrant = Instant.ofEpochSecond(other.getGrants().getNewestCltt());
    other.setState(SessionState.CLOSED).clearGrants().clearGuest();
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);
    assertThat(guard.claim()).isEmpty();

    guard.reload();

    assertThat(takesOverAfter(HOUR)).isOne();
    assertThat(claim().takeover().orElseThrow().missingSince()).contains(lastGrant);
  }

  @Test
  void importAndSessionWithUnknownGrants_areNotDisplaced() throws Exception {
    serve(10);

    other.setLongRunning(false);
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);
    other.setLongRunning(true).clearGrants();
    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);
  }

  @Test
  void feederThatLostItsClients_doesNotReturnWhileTheOtherRestarts() throws Exception {
    guard.onOpened();
    guard.fire(NameState.Event.FENCED);
    other.setTookOver(true);
    assertThat(takesOverAfter(1)).isEqualTo(NEVER);

    other.setState(SessionState.CLOSED);

    assertThat(takesOverAfter(HOUR)).isEqualTo(NEVER);
    assertThat(guard.isGuest()).isTrue();
  }
}
