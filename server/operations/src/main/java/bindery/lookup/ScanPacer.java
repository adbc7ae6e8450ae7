package bindery.lookup;

import bindery.v1.ScanProgress;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one lookup at low priority and within the {@link LookupLimits}, reports its progress, and
 * aborts it when it is cancelled or takes too long. The lookup calls {@link #onRow} on its own
 * thread.
 *
 * <p>Linux ignores Java's thread priorities, so the pacer sleeps instead: while the node is busy, a
 * lookup uses at most a quarter of one CPU.
 */
final class ScanPacer {
  private static final int ROWS_PER_CLOCK_READ = 64;
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final int PAUSE_PER_SLICE = 3;
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(2);

  // An index can have millions of rows for a common value, such as the interface-id "eth0".
  static final int ROWS_WITHOUT_PERMIT = 10_000;

  private final Clock clock;
  private final LookupLimits limits;
  private final Duration timeout;
  private final BooleanSupplier isBusy;
  private final Runnable checkCancelled;
  private final Consumer<ScanProgress> onProgress;
  private final long startNanos;
  private long sliceStartNanos;
  private long lastProgressNanos;
  private long rows;
  private long rowsTotal;
  private boolean hasLargeResult;
  private @Nullable Semaphore taskPermits; // set while a task runs
  private boolean hasPermit;

  /** Reads and waits for the monotonic time. */
  interface Clock {
    Clock SYSTEM =
        new Clock() {
          @Override
          public long nanos() {
            return System.nanoTime();
          }

          @Override
          public void sleep(long nanos) {
            LockSupport.parkNanos(nanos);
          }
        };

    long nanos();

    void sleep(long nanos);
  }

  /** Starts the timeout. {@code checkCancelled} throws if the lookup must stop. */
  ScanPacer(
      Clock clock,
      LookupLimits limits,
      Duration timeout,
      BooleanSupplier isBusy,
      Runnable checkCancelled,
      Consumer<ScanProgress> onProgress) {
    this.clock = clock;
    this.limits = limits;
    this.timeout = timeout;
    this.isBusy = isBusy;
    this.checkCancelled = checkCancelled;
    this.onProgress = onProgress;
    startNanos = clock.nanos();
    sliceStartNanos = startNanos;
    lastProgressNanos = startNanos;
  }

  /**
   * Waits for a permit, which the caller must release. Reports that the lookup is queued meanwhile.
   *
   * @throws LookupException if too many lookups wait, or none becomes free within {@code waitMax}
   */
  void acquire(Semaphore permits, Duration waitMax) {
    try {
      // Without a timeout, tryAcquire would overtake the waiting lookups.
      if (!permits.tryAcquire(0, TimeUnit.NANOSECONDS)) {
        waitFor(permits, waitMax);
      }
    } catch (InterruptedException e) {
      throw LookupException.interrupted();
    }
  }

  private void waitFor(Semaphore permits, Duration waitMax) throws InterruptedException {
    if (!limits.waiting.tryAcquire()) {
      throw LookupException.busy(
          "too many scans or large lookups are waiting on this node (limit "
              + LookupLimits.WAITING_MAX
              + ")");
    }
    try {
      long sinceNanos = clock.nanos();
      while (!permits.tryAcquire(PROGRESS_INTERVAL_NANOS, TimeUnit.NANOSECONDS)) {
        checkCancelled.run();
        if (clock.nanos() - sinceNanos >= waitMax.toNanos()) {
          throw LookupException.busy(
              "this node was busy with other scans or large lookups for "
                  + waitMax.toSeconds()
                  + " s");
        }
        onProgress.accept(ScanProgress.newBuilder().setQueued(true).build());
      }
    } finally {
      limits.waiting.release();
    }
  }

  /**
   * Waits until the lookup's result may use this much heap in total. The lookup must call {@link
   * #releaseMemory} when it ends.
   *
   * @return false if the result should be truncated, because no result may be that large
   * @throws LookupException if the node stays busy
   */
  @CanIgnoreReturnValue
  boolean reserveMemory(long totalBytes) {
    if (totalBytes > LookupLimits.SMALL_RESULT_BYTES && !hasLargeResult) {
      acquire(limits.largeResults, QUEUE_TIMEOUT);
      hasLargeResult = true;
    }
    return totalBytes <= LookupLimits.LARGE_RESULT_BYTES;
  }

  void releaseMemory() {
    if (hasLargeResult) {
      hasLargeResult = false;
      limits.largeResults.release();
    }
  }

  /**
   * Runs a task that may need one of the permits. A scan waits for it first. Any other task waits
   * only once it calls {@link #beginScan}, or has read many rows. Tasks must not be nested.
   */
  <T> T withPermit(Semaphore permits, boolean isScan, Supplier<T> task) {
    taskPermits = permits;
    try {
      if (isScan) {
        beginScan();
      }
      return task.get();
    } finally {
      taskPermits = null;
      if (hasPermit) {
        hasPermit = false;
        permits.release();
      }
    }
  }

  /**
   * Waits for the running task's permit, unless it has one. A lookup with a large result does not
   * wait, because the permits' holders may wait for its memory.
   */
  void beginScan() {
    if (taskPermits != null && !hasPermit && !hasLargeResult) {
      acquire(taskPermits, QUEUE_TIMEOUT);
      hasPermit = true;
    }
  }

  void expectRows(long estimate) {
    rowsTotal = estimate;
  }

  /** Shows the caller that the lookup is alive, or throws if it must stop. */
  void reportProgress() {
    checkCancelled.run();
    onProgress.accept(
        ScanProgress.newBuilder()
            .setRowsScanned(rows)
            .setRowsTotal(Math.max(rows, rowsTotal))
            .build());
  }

  void onRow() {
    if (++rows % ROWS_PER_CLOCK_READ != 0) {
      return;
    }
    if (rows > ROWS_WITHOUT_PERMIT) {
      beginScan();
    }
    long now = clock.nanos();
    long sliceNanos = now - sliceStartNanos;
    if (sliceNanos < SLICE_NANOS) {
      return;
    }
    checkCancelled.run();
    if (now - startNanos > timeout.toNanos()) {
      throw new LookupException(
          LookupException.Kind.TIMED_OUT,
          "the lookup did not finish within "
              + timeout.toMinutes()
              + " minutes, so the node released its snapshot; read the results faster, or connect"
              + " to a node with less load");
    }
    if (now - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
      lastProgressNanos = now;
      reportProgress();
    }
    if (isBusy.getAsBoolean()) {
      // The cap applies when the slice was spent waiting for the disk or the client.
      clock.sleep(Math.min(PAUSE_PER_SLICE * sliceNanos, PAUSE_NANOS_MAX));
    }
    sliceStartNanos = clock.nanos();
  }
}
