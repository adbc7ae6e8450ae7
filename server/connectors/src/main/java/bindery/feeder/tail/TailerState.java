package bindery.feeder.tail;

import bindery.base.Scheduler;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Holds the stop signal, flags and counters that a tailer's threads share. Thread-safe. */
final class TailerState {

  private final AtomicBoolean heartbeatRequested = new AtomicBoolean();
  private final AtomicBoolean resyncRequested = new AtomicBoolean();
  private final AtomicLong gaps = new AtomicLong();
  private final AtomicLong resyncs = new AtomicLong();
  private final AtomicLong unreadBytes = new AtomicLong();
  private final AtomicBoolean caughtUp = new AtomicBoolean();
  private final Scheduler scheduler;
  private volatile boolean isStopping;
  private volatile @Nullable ResyncStart resync;

  // the thread that is waiting for a server; safe to interrupt
  @GuardedBy("this") private @Nullable Thread waitingThread;

  @GuardedBy("this") private long waitingSinceNanos;

  @GuardedBy("this") private boolean isPreparing;

  TailerState(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Requests a stop, and interrupts a thread that is waiting for a server. */
  synchronized void stop() {
    isStopping = true;
    scheduler.signalAll(this);
    if (waitingThread != null) {
      waitingThread.interrupt();
    }
  }

  boolean isStopping() {
    return isStopping;
  }

  /** Sleeps for this time, or until a stop is requested. */
  synchronized void sleep(Duration time) throws InterruptedException {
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
  synchronized void beginPreparing() throws InterruptedException {
    beginWaiting();
    isPreparing = true;
  }

  synchronized boolean isPreparing() {
    return isPreparing;
  }

  synchronized void endWaiting() {
    isPreparing = false;
    waitingThread = null;
  }

  /** Returns how long a thread has been waiting for a server; 0 if none is. */
  synchronized long waitingSeconds() {
    return waitingThread == null
        ? 0
        : TimeUnit.NANOSECONDS.toSeconds(scheduler.nanoTime() - waitingSinceNanos);
  }

  void requestHeartbeat() {
    heartbeatRequested.set(true);
  }

  boolean takeHeartbeatRequest() {
    return heartbeatRequested.getAndSet(false);
  }

  void requestResync() {
    resyncRequested.set(true);
  }

  boolean takeResyncRequest() {
    return resyncRequested.getAndSet(false);
  }

  void countGap() {
    gaps.incrementAndGet();
  }

  long gaps() {
    return gaps.get();
  }

  /**
   * The start of a full resync.
   *
   * @param bytes the size of the files
   * @param linesBefore the number of lines that the tailer had read before
   */
  record ResyncStart(long bytes, long linesBefore) {}

  void beginResync(long bytes, long linesBefore) {
    resyncs.incrementAndGet();
    unreadBytes.set(bytes);
    resync = new ResyncStart(bytes, linesBefore);
  }

  /** Returns the start of the running resync, or null if none is running. */
  @Nullable ResyncStart resync() {
    return resync;
  }

  /** Returns the share of the files that the running resync has read; empty if none is running. */
  OptionalDouble resyncShare() {
    ResyncStart start = resync;
    return start == null || start.bytes() == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(Math.max(0, 1 - (double) unreadBytes.get() / start.bytes()));
  }

  long resyncs() {
    return resyncs.get();
  }

  void setUnreadBytes(long bytes) {
    unreadBytes.set(bytes);
  }

  /** Returns the number of unread bytes at the last poll. */
  long unreadBytes() {
    return unreadBytes.get();
  }

  void setCaughtUp(boolean value) {
    caughtUp.set(value);
    if (value) {
      resync = null;
    }
  }

  /** Returns whether the initial contents of the file are acknowledged. */
  boolean isCaughtUp() {
    return caughtUp.get();
  }
}
