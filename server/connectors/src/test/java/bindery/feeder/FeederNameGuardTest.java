package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.apiclient.ApiException;
import bindery.apiclient.ApiException.Kind;
import bindery.base.TestSchedulers;
import bindery.v1.CheckFeederResponse;
import bindery.v1.CheckFeederResponse.SessionState;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests when a feeder may take its name, with one check for each simulated second. */
final class FeederNameGuardTest {
  private static final int NEVER = -1;

  private final CheckFeederResponse.Builder other =
      CheckFeederResponse.newBuilder()
          .setSession(7)
          .setEpoch(70)
          .setInstance(2)
          .setLongRunning(true)
          .setState(SessionState.ACTIVE);
  private long seconds;
  private @Nullable Kind failure;
  private final FeederNameGuard guard =
      new FeederNameGuard(
          request -> respond(),
          "kea1",
          "kea-csv",
          Path.of("leases"),
          FeederEnvironment.of(
              TestSchedulers.withNanoTime(() -> TimeUnit.SECONDS.toNanos(seconds)), Map.of()));

  private CheckFeederResponse respond() throws ApiException {
    if (failure != null) {
      throw new ApiException(failure, "failed");
    }
    return other.build();
  }

  /** Returns after how many seconds of this state the feeder takes the name. */
  private int takesOverAfter(SessionState state, int secondsMax) throws Exception {
    other.setState(state);
    for (int i = 0; i < secondsMax; i++) {
      seconds++;
      if (guard.mayWrite()) {
        return i;
      }
    }
    return NEVER;
  }

  private void assertWaits(SessionState state, int duration) throws Exception {
    assertThat(takesOverAfter(state, duration)).isEqualTo(NEVER);
  }

  @ParameterizedTest
  @EnumSource(names = {"CLOSED", "SILENT", "SESSION_STATE_UNSPECIFIED"})
  void deadSession_delaysNobody(SessionState state) throws Exception {
    assertThat(takesOverAfter(state, 1)).isZero();
    assertThat(guard.claim().orElseThrow().takeover()).isEmpty();
  }

  @Test
  void sessionThatHasJustLostPower_isNoRival() throws Exception {
    for (int silent = 0; silent < 5; silent++) {
      other.setSilentMillis(silent * 1_000L);
      assertWaits(SessionState.ACTIVE, 1);
    }
    assertThat(guard.request().getWaiting()).isFalse();
    assertThat(takesOverAfter(SessionState.SILENT, 1)).isZero();
    assertThat(guard.claim().orElseThrow().takeover()).isEmpty();
  }

  @Test
  void rivalThatEndsWithinAMinute_isReplaced() throws Exception {
    assertWaits(SessionState.ACTIVE, 59);
    assertThat(guard.request().getWaiting()).isTrue();

    assertThat(takesOverAfter(SessionState.CLOSED, 60)).isEqualTo(4);
    assertThat(guard.claim().orElseThrow().takeover()).isPresent();
    assertThat(guard.storedEpoch()).isEqualTo(70);
  }

  @Test
  void rivalThatRebootsLater_isReplacedOnlyAfterAReload() throws Exception {
    assertWaits(SessionState.ACTIVE, 62);
    assertWaits(SessionState.CLOSED, 3_600);
    assertThat(guard.request().getNeedsReload()).isTrue();

    assertThat(guard.reload()).isTrue();
    assertThat(takesOverAfter(SessionState.CLOSED, 1)).isZero();
    assertThat(guard.reload()).isFalse();
  }

  @Test
  void reload_doesNotDisplaceARivalAndExpires() throws Exception {
    assertWaits(SessionState.ACTIVE, 62);
    assertThat(guard.reload()).isTrue();
    assertWaits(SessionState.ACTIVE, 62);
    assertWaits(SessionState.CLOSED, 60);
  }

  @Test
  void rivalThatPausesOrFailsOver_keepsTheName() throws Exception {
    assertWaits(SessionState.ACTIVE, 5);
    assertWaits(SessionState.SILENT, 12);
    assertWaits(SessionState.CLOSED, 3);
    for (int i = 1; i <= 2; i++) {
      other.setLastSequence(i);
      assertWaits(SessionState.SESSION_STATE_UNSPECIFIED, 20);
    }
    assertThat(takesOverAfter(SessionState.SESSION_STATE_UNSPECIFIED, 60)).isEqualTo(5);
  }

  @Test
  void clusterOutage_doesNotCountAsTheRivalsAbsence() throws Exception {
    assertWaits(SessionState.ACTIVE, 5);
    failure = Kind.UNREACHABLE;
    seconds += 30;
    assertThatThrownBy(guard::mayWrite).isInstanceOf(ApiException.class);
    failure = null;

    assertWaits(SessionState.CLOSED, 4);
  }

  @Test
  void longImportUnderTheName_needsNoReload() throws Exception {
    other.setLongRunning(false).setInstance(0);
    assertWaits(SessionState.ACTIVE, 600);

    assertThat(takesOverAfter(SessionState.CLOSED, 60)).isEqualTo(4);
  }

  @Test
  void displacedFeeder_needsAReloadOnlyIfTheOtherOneHadWaited() throws Exception {
    for (long instance : new long[] {0, 2}) {
      guard.onOpened();
      guard.fire(NameState.Event.FENCED);
      other.setInstance(instance);

      assertWaits(SessionState.ACTIVE, 3_600);

      assertThat(guard.request().getNeedsReload()).isEqualTo(instance != 0);
    }
  }

  @Test
  void feederBesideAnImport_isNoGuest_andItsResyncRemovesWhatWasImported() throws Exception {
    other.setLongRunning(false).setInstance(0).getGuestBuilder().setName("guest");
    assertWaits(SessionState.ACTIVE, 10);
    assertThat(guard.claim()).isEmpty();

    assertThat(takesOverAfter(SessionState.CLOSED, 60)).isEqualTo(4);

    assertThat(guard.claim().orElseThrow().id().role().getTakesOver()).isFalse();
  }

  @Test
  void refusedCheck_allowsWritesAndKeepsFencingFatal() throws Exception {
    failure = Kind.REFUSED;
    assertThat(guard.mayWrite()).isTrue();
    ApiException fenced = new ApiException(Kind.FENCED, "fenced");
    assertThatThrownBy(() -> guard.awaitName(fenced, true)).isSameAs(fenced);
  }
}
