package bindery.kea.ha;

import bindery.base.SystemScheduler;
import com.google.common.util.concurrent.MoreExecutors;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ExecutorService;

/**
 * Runs a simulation's events in virtual time, on the calling thread. Code that sleeps runs the
 * events that become due meanwhile, so everything else can happen during a feeder's blocking call.
 */
final class VirtualScheduler extends SystemScheduler {
  private record Event(long millis, long order, Runnable action) {}

  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis).thenComparingLong(Event::order));
  private long nowMillis;
  private long scheduled;

  VirtualScheduler(long startMillis) {
    nowMillis = startMillis;
  }

  void schedule(long delayMillis, Runnable action) {
    events.add(new Event(nowMillis + delayMillis, scheduled++, action));
  }

  @Override
  public void sleep(Duration duration) {
    long until = nowMillis + duration.toMillis();
    while (!events.isEmpty() && events.element().millis() <= until) {
      Event next = events.remove();
      nowMillis = Math.max(nowMillis, next.millis());
      next.action().run();
    }
    nowMillis = Math.max(nowMillis, until);
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(nowMillis);
  }

  @Override
  public long nanoTime() {
    return nowMillis * 1_000_000;
  }

  @Override
  public ExecutorService newExecutor(String threadName, int threads, int queuedMax) {
    return MoreExecutors.newDirectExecutorService();
  }
}
