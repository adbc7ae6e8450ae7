package bindery.kea.ha.state;

import bindery.base.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Provides the HA connector with this host's clocks and with threads, so that a simulation can run
 * it in virtual time. Thread-safe.
 */
public interface Scheduler extends InstantSource {
  Scheduler SYSTEM =
      new Scheduler() {
        @Override
        public Instant instant() {
          return Instant.now();
        }

        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public void sleep(Duration duration) throws InterruptedException {
          Thread.sleep(duration.toMillis());
        }

        @Override
        public ExecutorService newExecutor(String threadName, int threads) {
          ThreadPoolExecutor executor =
              new ThreadPoolExecutor(
                  threads,
                  threads,
                  1,
                  TimeUnit.MINUTES,
                  new LinkedBlockingQueue<>(),
                  new DaemonThreads(threadName));
          executor.allowCoreThreadTimeOut(true);
          return executor;
        }
      };

  /** Returns the monotonic time, like {@link System#nanoTime}. */
  long nanoTime();

  void sleep(Duration duration) throws InterruptedException;

  /** Returns an executor whose idle threads exit, so that it needs no shutdown. */
  ExecutorService newExecutor(String threadName, int threads);
}
