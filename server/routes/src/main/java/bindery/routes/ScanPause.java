package bindery.routes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Pauses one scan for foreign routes while this program changes routes. Thread-safe.
 *
 * <p>After a change, the kernel resumes a read by walking the table from its start, and holds the
 * table's lock meanwhile. Beside a full BGP table, that makes changes several times slower. A
 * paused scan stops reading the output of {@code ip}, which then blocks without that lock.
 */
final class ScanPause {
  private final long limitNanos;

  @GuardedBy("this") private boolean isPaused;

  @GuardedBy("this") private long waitedNanos;

  /** Creates an instance that delays its scan by at most {@code limit} in total. */
  ScanPause(Duration limit) {
    limitNanos = limit.toNanos();
  }

  synchronized void pause() {
    isPaused = true;
  }

  synchronized void resume() {
    isPaused = false;
    notifyAll();
  }

  /** Blocks the scan's thread until it may continue, or is interrupted. */
  synchronized void awaitResume() {
    try {
      while (isPaused && waitedNanos < limitNanos) {
        long startNanos = System.nanoTime();
        TimeUnit.NANOSECONDS.timedWait(this, limitNanos - waitedNanos);
        waitedNanos += System.nanoTime() - startNanos;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  synchronized long waitedNanos() {
    return waitedNanos;
  }
}
