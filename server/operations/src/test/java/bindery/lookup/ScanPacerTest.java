package bindery.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import bindery.v1.ScanProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the pacer with a simulated clock on which each row takes 10 microseconds. */
final class ScanPacerTest {
  private static final long ROW_NANOS = 10_000;
  private static final int ROWS_PER_SECOND = 100_000;

  private final List<ScanProgress> progress = new ArrayList<>();
  private long now;
  private boolean isBusy;
  private boolean isCancelled;

  private final ScanPacer pacer =
      new ScanPacer(
          new ScanPacer.Clock() {
            @Override
            public long nanos() {
              return now;
            }

            @Override
            public void sleep(long nanos) {
              now += nanos;
            }
          },
          new LookupLimits(),
          Duration.ofMinutes(2),
          () -> isBusy,
          () -> {
            if (isCancelled) {
              throw LookupException.cancelled();
            }
          },
          progress::add);

  private void scan(int rows) {
    for (int i = 0; i < rows; i++) {
      now += ROW_NANOS;
      pacer.onRow();
    }
  }

  @Test
  void onRow_idleNode_neverPausesAndReportsProgress() {
    pacer.expectRows(ROWS_PER_SECOND);
    scan(2 * ROWS_PER_SECOND);

    assertThat(now).isEqualTo(TimeUnit.SECONDS.toNanos(2));
    assertThat(progress).hasSize(3).allMatch(p -> p.getRowsTotal() >= p.getRowsScanned());
  }

  @Test
  void onRow_busyNode_usesAQuarterOfTheTime() {
    isBusy = true;
    scan(ROWS_PER_SECOND);

    assertThat(now / 1e9).isBetween(3.9, 4.0);
  }

  @Test
  void onRow_cancelled_stopsWithinOneSlice() {
    isCancelled = true;

    assertThatExceptionOfType(LookupException.class).isThrownBy(() -> scan(1_000));
  }

  @Test
  void onRow_afterTheTimeout_aborts() {
    now += TimeUnit.MINUTES.toNanos(2);

    assertThatExceptionOfType(LookupException.class)
        .isThrownBy(() -> scan(1_000))
        .withMessageContaining("within 2 minutes");
  }

  @Test
  void withPermit_withALargeResult_doesNotWaitForScansThatMayNeedItsMemory() {
    pacer.reserveMemory(LookupLimits.LARGE_RESULT_BYTES);
    isCancelled = true; // fails a wait

    assertThat(pacer.withPermit(new Semaphore(0), /* isScan= */ true, () -> "ran"))
        .isEqualTo("ran");
  }

  @Test
  void withPermit_withoutAScan_takesThePermitOnlyForManyRows() {
    Semaphore permits = new Semaphore(1);

    int left =
        pacer.withPermit(
            permits,
            /* isScan= */ false,
            () -> {
              scan(ScanPacer.ROWS_WITHOUT_PERMIT);
              assertThat(permits.availablePermits()).isOne();
              scan(1_000);
              return permits.availablePermits();
            });

    assertThat(left).isZero();
    assertThat(permits.availablePermits()).isOne();
  }

  @Test
  void acquire_noPermitInTime_isRefusedAsBusy() {
    assertThatExceptionOfType(LookupException.class)
        .isThrownBy(() -> pacer.acquire(new Semaphore(0), Duration.ZERO))
        .matches(e -> e.kind() == LookupException.Kind.BUSY);
  }
}
