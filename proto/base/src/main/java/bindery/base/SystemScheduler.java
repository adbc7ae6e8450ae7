package bindery.base;

import bindery.util.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Provides this host's clocks and real threads. A test can extend it to replace a clock. */
public class SystemScheduler implements Scheduler {
  static final Scheduler INSTANCE = new SystemScheduler();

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
  @SuppressWarnings("WaitNotInLoop") // the caller has the loop
  public void await(Object monitor, long timeoutMillis) throws InterruptedException {
    monitor.wait(timeoutMillis);
  }

  @Override
  public void signalAll(Object monitor) {
    monitor.notifyAll();
  }

  @Override
  public Thread newThread(String name, Runnable body) {
    Thread thread = new Thread(body, name);
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public ExecutorService newExecutor(String threadName, int threads, int queuedMax) {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(queuedMax),
            new DaemonThreads(threadName));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  @Override
  public BackgroundRunner newRunner(
      String threadName, int threads, BackgroundRunner.FailureLog log) {
    return new BackgroundRunner(threadName, threads, log);
  }
}
