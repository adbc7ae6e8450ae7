package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.feeder.CoverageState;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.ServerUptime;
import bindery.v1.Coverage;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import bindery.v1.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a tailer confirms and dates only what it saw in time. */
final class EndOfFileTrackerTest {
  private static final long START = 1_800_000_000;
  private static final Update END =
      new Update(
          LineRange.NONE,
          Exchange.newBuilder()
              .addLeases(LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.END))
              .build());

  private long now = START;
  private Optional<ServerUptime> uptime = Optional.empty();
  private final List<Coverage> sent = new ArrayList<>();
  private final EndOfFileTracker tracker = new EndOfFileTracker(() -> Instant.ofEpochSecond(now));
  private final CoverageState state =
      CoverageState.create(
          item -> sent.add(item.getCoverage()),
          StatusResponse::getDefaultInstance,
          Scheduler.system());

  EndOfFileTrackerTest() {
    state.confirmations().limitTo(() -> uptime);
  }

  private void resync() {
    state.resyncs().begin();
    state.resyncs().end(/* isComplete= */ true, Instant.ofEpochSecond(now));
  }

  private Optional<Coverage> takeDue() {
    return tracker.confirmIfDue(time -> state.confirmations().confirm(time, Duration.ofSeconds(1)))
        ? Optional.of(sent.remove(0))
        : Optional.empty();
  }

  @Test
  void confirmation_frozenAfterRead_confirmsOnlyTheTimeBeforeIt() {
    resync();
    now += 10;
    tracker.beforeRead();
    assertThat(takeDue()).isEmpty();

    now += 600;
    tracker.onEndOfFile();

    assertThat(takeDue())
        .contains(Coverage.newBuilder().setSince(START).setUntil(START + 9).build());
    assertThat(takeDue()).isEmpty();
  }

  @Test
  void confirmation_afterAGap_confirmsOnlyFromTheEndOfTheResyncThatRepairsIt() {
    resync();
    state.resyncs().begin();
    state.gaps().open("lost during the resync");
    state.resyncs().end(/* isComplete= */ true, Instant.ofEpochSecond(now));
    now += 10;
    tracker.beforeRead();
    tracker.onEndOfFile();
    assertThat(takeDue()).isEmpty();

    resync();

    assertThat(confirmAt(20)).containsExactly(10L, 19L);
  }

  private void setUptime(long since, long until) {
    uptime =
        Optional.of(
            new ServerUptime(
                Instant.ofEpochSecond(START + since), Instant.ofEpochSecond(START + until)));
  }

  /** Reads to the end of the file, and returns the confirmed time. All times count from START. */
  private List<Long> confirmAt(long second) {
    now = START + second;
    tracker.beforeRead();
    tracker.onEndOfFile();
    Coverage item = takeDue().orElseThrow();
    return List.of(item.getSince() - START, item.getUntil() - START);
  }

  @Test
  void confirmation_withPartner_omitsTheTimeInWhichTheServerWasStopped() {
    resync();
    setUptime(-900, -500);
    assertThat(confirmAt(10)).containsExactly(0L, 0L);
    setUptime(-900, 15);
    assertThat(confirmAt(20)).containsExactly(0L, 15L);
    assertThat(confirmAt(600)).containsExactly(0L, 15L);

    setUptime(630, 605);
    assertThat(confirmAt(610)).containsExactly(609L, 609L);
    setUptime(630, 700);
    assertThat(confirmAt(700)).containsExactly(630L, 699L);
  }

  @Test
  void confirmation_withPartnerAfterResuming_doesNotContinueTheLastConfirmation() {
    state.confirmations().resume(Instant.ofEpochSecond(now));
    setUptime(-900, 5);

    assertThat(confirmAt(10)).containsExactly(0L, 5L);
  }

  @Test
  void confirmation_afterPartnerIsRemoved_confirmsOnlyLaterTimes() {
    resync();
    setUptime(-900, 5);
    assertThat(confirmAt(10)).containsExactly(0L, 5L);

    uptime = Optional.empty();
    assertThat(confirmAt(600)).containsExactly(599L, 599L);
    assertThat(confirmAt(610)).containsExactly(599L, 609L);
  }

  @Test
  void withEndTimes_datesOnlyRowsThatWereJustWritten() {
    assertThat(tracker.withEndTimes(END)).isEqualTo(END);
    tracker.beforeRead();
    tracker.onEndOfFile();

    now++;
    assertThat(((Update) tracker.withEndTimes(END)).exchange().getLeases(0).getEndedAt())
        .isEqualTo(now);
    now++;
    assertThat(tracker.withEndTimes(END)).isEqualTo(END);
  }
}
