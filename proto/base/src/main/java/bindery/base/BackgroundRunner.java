package bindery.base;

import bindery.util.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs named background tasks on its own daemon threads. A task that throws anything, even an
 * {@link Error}, is logged and stops no other task. A repeated task then runs again.
 *
 * <p>The programs' log filter writes one line a minute for each task and class of exception. A task
 * that blocks delays the others on its thread, so work that can block needs its own runner or
 * thread. Threads start with the first tasks. Thread-safe.
 */
public final class BackgroundRunner implements AutoCloseable {
  // Receives each task's name before it runs. Tests replace it to make the real tasks throw.
  static volatile Consumer<String> beforeRun = name -> {};

  /** Work that may throw anything. */
  @FunctionalInterface
  public interface Task {
    void run() throws Exception;
  }

  /** Logs the failures of tasks, for an owner that has its own log event. */
  @FunctionalInterface
  public interface FailureLog {
    /**
     * Logs one failure.
     *
     * @param summary the task's name and the exception; must be the first argument of the log
     *     statement, for the rate limit
     * @param failure must be passed to the logger, where a node detects a lack of threads
     */
    void log(String summary, Throwable failure);
  }

  private final ScheduledExecutorService executor;
  private final FailureLog failureLog;

  /** Creates a runner with one thread, which logs failures as the event {@code task_failed}. */
  public BackgroundRunner(String threadName) {
    this(threadName, 1, BackgroundRunner::logTaskFailed);
  }

  /** Creates a runner with one thread. */
  public BackgroundRunner(String threadName, FailureLog failureLog) {
    this(threadName, 1, failureLog);
  }

  /** Creates a runner. With several threads, a repeated task still never overlaps itself. */
  public BackgroundRunner(String threadName, int threads, FailureLog failureLog) {
    this(newExecutor(threadName, threads), failureLog);
  }

  /** Creates a runner that takes over an executor, such as one with a simulated clock. */
  public BackgroundRunner(ScheduledExecutorService executor) {
    this(executor, BackgroundRunner::logTaskFailed);
  }

  /** Creates a runner that takes over an executor, for an owner that has its own log event. */
  public BackgroundRunner(ScheduledExecutorService executor, FailureLog failureLog) {
    this.executor = executor;
    this.failureLog = failureLog;
  }

  private static ScheduledExecutorService newExecutor(String threadName, int threads) {
    var executor = new ScheduledThreadPoolExecutor(threads, new DaemonThreads(threadName));
    executor.setRemoveOnCancelPolicy(true);
    return executor;
  }

  /** Runs a task after the initial delay, and again each interval after it ends, until closed. */
  public void repeat(String name, Duration initialDelay, Duration interval, Task task) {
    scheduleRepetition(
        name,
        initialDelay,
        interval,
        () -> {
          task.run();
          return interval;
        });
  }

  /**
   * Runs a task at once, and again after each delay that it returns, until closed.
   *
   * @param retryDelay the delay after the task has thrown
   */
  public void repeatAfterReturnedDelay(String name, Duration retryDelay, Callable<Duration> task) {
    scheduleRepetition(name, Duration.ZERO, retryDelay, task);
  }

  private void scheduleRepetition(
      String name, Duration delay, Duration retryDelay, Callable<Duration> task) {
    Runnable repetition =
        () -> {
          Duration[] next = {retryDelay};
          try {
            runIsolated(name, () -> next[0] = Duration.ofNanos(task.call().toNanos()));
          } finally {
            scheduleRepetition(name, next[0], retryDelay, task);
          }
        };
    try {
      var unused = executor.schedule(repetition, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      // Closing the runner is what ends a repetition.
    }
  }

  /**
   * Runs a task once, after a delay. A failure is logged, and the task is not repeated.
   *
   * @return cancels the task and frees its memory
   * @throws RejectedExecutionException if the runner is closed
   */
  public Future<?> schedule(String name, Duration delay, Task task) {
    return executor.schedule(() -> runIsolated(name, task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * Runs a task on the calling thread, and logs its failure instead of throwing it. A task uses
   * this for steps that have a fixed order but must not stop each other. Does nothing once the
   * runner is closed, because an earlier step may have consumed the interrupt.
   */
  public void runIsolated(String name, Task task) {
    if (isClosed()) {
      return;
    }
    try {
      beforeRun.accept(name);
      task.run();
    } catch (Throwable failure) {
      // Tasks are expected to fail while their owner closes what they use.
      if (!isClosed()) {
        failureLog.log("task=" + name + " " + failure, failure);
      }
    }
  }

  // This module has no logging library. The bindery command forwards the JDK's log to its own.
  static void logTaskFailed(String summary, Throwable failure) {
    System.Logger logger = System.getLogger(BackgroundRunner.class.getName());
    logger.log(
        System.Logger.Level.ERROR,
        "event=task_failed "
            + summary
            + "; a background task failed, and the others continue; report a bug",
        failure);
  }

  public boolean isClosed() {
    return executor.isShutdown();
  }

  /** Waits for the threads to end after {@link #close}, and returns false at the timeout. */
  public boolean awaitTermination(Duration timeout) throws InterruptedException {
    return executor.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Discards the waiting tasks and interrupts the running ones, without waiting for them. */
  @Override
  public void close() {
    executor.shutdownNow();
  }
}
