package bindery.feeder;

import bindery.base.Scheduler;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Stops the thread that runs a feeder's sessions. That thread is interrupted only while it waits
 * for a server, because an interrupt would also close its files. Thread-safe.
 */
public final class StopSignal {
  private final Scheduler scheduler;
  private volatile boolean isStopping;

  @GuardedBy("this") private @Nullable Thread waitingThread;

  @GuardedBy("this") private long waitingSinceNanos;

  @GuardedBy("this") private boolean isPreparing;

  public StopSignal(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Requests a stop, and interrupts a thread that is waiting for a server. */
  public synchronized void stop() {
    isStopping = true;
    scheduler.signalAll(this);
    if (waitingThread != null) {
      waitingThread.interrupt();
    }
  }

  public boolean isStopping() {
    return isStopping;
  }

  /** Sleeps for this time, or until a stop is requested. */
  public synchronized void sleep(Duration time) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    long deadline = scheduler.nanoTime() + time.toNanos();
    for (long left = time.toNanos();
        left > 0 && !isStopping;
        left = deadline - scheduler.nanoTime()) {
      scheduler.await(this, Math.max(1, TimeUnit.NANOSECONDS.toMillis(left)));
    }
  }

  /** Marks the calling thread as waiting for a server; throws if a stop was requested. */
  synchronized void beginWaiting() throws InterruptedException {
    if (isStopping()) {
      throw new InterruptedException("the feeder is stopping");
    }
    waitingThread = Thread.currentThread();
    waitingSinceNanos = scheduler.nanoTime();
  }

  /** Like {@link #beginWaiting}, for a task that precedes the feed, such as the import of links. */
  public synchronized void beginPreparing() throws InterruptedException {
    beginWaiting();
    isPreparing = true;
  }

  public synchronized boolean isPreparing() {
    return isPreparing;
  }

  public synchronized void endWaiting() {
    isPreparing = false;
    waitingThread = null;
  }

  /** Returns how long a thread has been waiting for a server; 0 if none is. */
  public synchronized long waitingSeconds() {
    return waitingThread == null
        ? 0
        : TimeUnit.NANOSECONDS.toSeconds(scheduler.nanoTime() - waitingSinceNanos);
  }
}
