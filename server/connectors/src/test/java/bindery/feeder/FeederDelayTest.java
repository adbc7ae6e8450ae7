package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.tail.TailerDelay;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import bindery.v1.LeaseUpdate.Operation;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests {@link ArrivalDelay} and {@link TailerDelay}. */
final class FeederDelayTest {
  private long seconds = 1_800_000_000L;
  private long extraNanos;
  private final InstantSource clock = () -> Instant.ofEpochSecond(seconds);
  private final ArrivalDelay arrival = new ArrivalDelay(clock, this::nanos);
  private final TailerDelay tailer = new TailerDelay(clock, this::nanos);

  private long nanos() {
    return TimeUnit.SECONDS.toNanos(seconds) + extraNanos;
  }

  private Exchange aged(Operation operation, long ageSeconds) {
    return Exchange.newBuilder()
        .setCltt(seconds - 1 - ageSeconds)
        .addLeases(LeaseUpdate.newBuilder().setOperation(operation))
        .build();
  }

  private void readRow(long ageSeconds) {
    tailer.record(new Update(LineRange.NONE, aged(Operation.PUT, ageSeconds)));
  }

  @Test
  void arrival_ignoresOutliersAndEnds() {
    for (long age : new long[] {20, 0, 21, 9_000, 22}) {
      arrival.record(aged(Operation.PUT, age));
      arrival.record(aged(Operation.END, 9_000));
    }

    assertThat(arrival.millis()).isEqualTo(21_000);
  }

  @Test
  void arrival_withoutRecentGrantsOrFromTheFuture_isZero() {
    arrival.record(aged(Operation.PUT, 20));
    seconds += ArrivalDelay.SAMPLE_LIFETIME.toSeconds() + 1;
    assertThat(arrival.millis()).isZero();

    arrival.record(aged(Operation.PUT, -100));
    assertThat(arrival.millis()).isZero();
  }

  @Test
  void arrival_afterAStallWithoutGrants_givesEndsNoTime_untilTheBacklogIsRead() {
    arrival.onTimer();
    assertThat(endTime()).isEqualTo(seconds);

    seconds += 8;
    assertThat(endTime()).as("before the timer runs").isZero();
    arrival.onTimer();
    assertThat(endTime()).as("after the timer has run").isZero();
    assertThat(arrival.millis()).isEqualTo(8_000);

    for (long millis = 0; millis <= ArrivalDelay.SAMPLE_LIFETIME.toMillis(); millis += 200) {
      extraNanos += TimeUnit.MILLISECONDS.toNanos(200);
      arrival.onTimer();
    }
    assertThat(endTime()).isEqualTo(seconds);
  }

  private long endTime() {
    return arrival.withEndTimes(aged(Operation.END, 9_000)).getLeases(0).getEndedAt();
  }

  @Test
  void tailer_fileGrowsFasterThanItIsRead_isTheAgeOfTheRows() {
    tailer.recordEndOfFile();
    seconds += 60;
    readRow(15);

    assertThat(tailer.millis()).isEqualTo(15_000);
  }

  @Test
  void tailer_resumedWithBacklog_isTheAgeOfTheRowsUntilTheEnd() {
    readRow(600);
    assertThat(tailer.millis()).isEqualTo(600_000);

    tailer.recordEndOfFile();
    assertThat(tailer.millis()).isZero();
  }

  @Test
  void tailer_oldLeasesJustWritten_isTheTimeSinceTheEnd() {
    tailer.recordEndOfFile();
    seconds++;
    readRow(9_000);

    assertThat(tailer.millis()).isEqualTo(1_000);
  }

  @Test
  void tailer_inResync_isTheTimeSinceItBegan() {
    tailer.setResyncing(true);
    seconds += 40;
    readRow(0);

    assertThat(tailer.millis()).isEqualTo(40_000);
  }
}
