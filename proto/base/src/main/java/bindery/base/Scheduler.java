package bindery.base;

import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;

/**
 * Provides a program with its wall clock, its monotonic clock, waits and threads. The feeders and
 * the feed service get them from here, so that the simulator can run them in virtual time. Only a
 * wait for a real socket or a child process uses real time. Thread-safe.
 */
public interface Scheduler extends InstantSource {
  /** Returns the scheduler with this host's clocks and real threads. */
  static Scheduler system() {
    return SystemScheduler.INSTANCE;
  }

  /** Returns the monotonic time, like {@link System#nanoTime}. */
  long nanoTime();

  void sleep(Duration duration) throws InterruptedException;

  /**
   * Waits for {@link #signalAll} or the timeout, like {@link Object#wait(long)}. The caller holds
   * the monitor, and checks its condition in a loop.
   *
   * @param timeoutMillis at least 1
   */
  void await(Object monitor, long timeoutMillis) throws InterruptedException;

  /** Wakes the threads that {@link #await} this monitor. The caller holds the monitor. */
  void signalAll(Object monitor);

  /** Returns a daemon thread, which the caller starts. */
  Thread newThread(String name, Runnable body);

  /**
   * Returns an executor whose idle threads exit, so that it needs no shutdown.
   *
   * @param queuedMax the number of waiting tasks beyond which it rejects a task
   */
  ExecutorService newExecutor(String threadName, int threads, int queuedMax);

  /** Returns an executor for an owner that limits the number of its tasks itself. */
  default ExecutorService newExecutor(String threadName, int threads) {
    return newExecutor(threadName, threads, Integer.MAX_VALUE);
  }

  /** Returns a runner for periodic and delayed tasks, which the caller closes. */
  BackgroundRunner newRunner(String threadName, int threads, BackgroundRunner.FailureLog log);

  /** Returns a runner with one thread, which logs failures as the event {@code task_failed}. */
  default BackgroundRunner newRunner(String threadName) {
    return newRunner(threadName, 1, BackgroundRunner::logTaskFailed);
  }
}
