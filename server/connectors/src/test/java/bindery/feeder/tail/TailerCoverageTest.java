package bindery.feeder.tail;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Update;
import bindery.v1.Coverage;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseUpdate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a tailer confirms and dates only what it saw in time. */
final class TailerCoverageTest {
  private static final long START = 1_800_000_000;
  private static final Update END =
      new Update(
          LineRange.NONE,
          Exchange.newBuilder()
              .addLeases(LeaseUpdate.newBuilder().setOperation(LeaseUpdate.Operation.END))
              .build());

  private long now = START;
  private Optional<ServerUptime> uptime = Optional.empty();
  private final TailerCoverage coverage =
      new TailerCoverage(() -> Instant.ofEpochSecond(now), Duration.ofSeconds(1), () -> uptime);

  @Test
  void takeDue_frozenAfterRead_confirmsOnlyTheTimeBeforeIt() {
    coverage.onResyncEnded();
    now += 10;
    coverage.beforeRead();
    assertThat(coverage.takeDue()).isEmpty();
    now += 600;
    coverage.onEndOfFile();

    assertThat(coverage.takeDue().map(Item::getCoverage))
        .contains(Coverage.newBuilder().setSince(START).setUntil(START + 9).build());
    assertThat(coverage.takeDue()).isEmpty();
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
    coverage.beforeRead();
    coverage.onEndOfFile();
    Coverage item = coverage.takeDue().orElseThrow().getCoverage();
    return List.of(item.getSince() - START, item.getUntil() - START);
  }

  @Test
  void takeDue_withPartner_omitsTheTimeInWhichTheServerWasStopped() {
    coverage.onResyncEnded();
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
  void takeDue_withPartnerAfterResuming_doesNotContinueTheLastConfirmation() {
    setUptime(-900, 5);

    assertThat(confirmAt(10)).containsExactly(0L, 5L);
  }

  @Test
  void takeDue_afterPartnerIsRemoved_confirmsOnlyLaterTimes() {
    coverage.onResyncEnded();
    setUptime(-900, 5);
    assertThat(confirmAt(10)).containsExactly(0L, 5L);

    uptime = Optional.empty();
    assertThat(confirmAt(600)).containsExactly(599L, 599L);
    assertThat(confirmAt(610)).containsExactly(599L, 609L);
  }

  @Test
  void withEndTimes_datesOnlyRowsThatWereJustWritten() {
    assertThat(coverage.withEndTimes(END)).isEqualTo(END);
    coverage.beforeRead();
    coverage.onEndOfFile();

    now++;
    assertThat(((Update) coverage.withEndTimes(END)).exchange().getLeases(0).getEndedAt())
        .isEqualTo(now);
    now++;
    assertThat(coverage.withEndTimes(END)).isEqualTo(END);
  }
}
