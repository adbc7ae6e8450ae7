package bindery.base;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Fails futures that do not complete within a fixed time, with a {@link TimeoutException}.
 *
 * <p>{@link CompletableFuture#orTimeout} wakes the timer thread for each future, which is costly at
 * thousands of futures a second. This class keeps one timer, for the oldest future, and none while
 * it is idle. It holds a future for at most the timeout.
 *
 * <p>Thread-safe. The actions that depend on a failed future run on the JDK's timer thread, and
 * must not block.
 */
public final class TimeoutQueue {
  private record Entry(CompletableFuture<?> future, long deadlineNanos) {}

  private final long timeoutNanos;

  private final Deque<Entry> oldestFirst = new ArrayDeque<>();

  private boolean isTimerSet;

  public TimeoutQueue(Duration timeout) {
    timeoutNanos = timeout.toNanos();
  }

  /** Starts the timeout of a future. */
  public synchronized void add(CompletableFuture<?> future) {
    while (!oldestFirst.isEmpty() && oldestFirst.getFirst().future().isDone()) {
      oldestFirst.removeFirst();
    }
    oldestFirst.add(new Entry(future, System.nanoTime() + timeoutNanos));
    if (!isTimerSet) {
      setTimer(timeoutNanos);
    }
  }

  private void setTimer(long delayNanos) {
    CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, Runnable::run)
        .execute(() -> takeDue().forEach(due -> due.completeExceptionally(new TimeoutException())));
    isTimerSet = true;
  }

  private synchronized List<CompletableFuture<?>> takeDue() {
    isTimerSet = false;
    long now = System.nanoTime();
    List<CompletableFuture<?>> due = new ArrayList<>();
    while (!oldestFirst.isEmpty()) {
      Entry oldest = oldestFirst.getFirst();
      if (!oldest.future().isDone()) {
        if (oldest.deadlineNanos() - now > 0) {
          setTimer(oldest.deadlineNanos() - now);
          break;
        }
        due.add(oldest.future());
      }
      oldestFirst.removeFirst();
    }
    return due;
  }
}
