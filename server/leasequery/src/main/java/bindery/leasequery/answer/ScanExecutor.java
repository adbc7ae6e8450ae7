package bindery.leasequery.answer;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the store reads for answers on a fixed thread pool, so that no event loop waits for the
 * disk.
 *
 * <p>Steps run in FIFO order, and a step fills only one page while others are queued, so all
 * queries take turns. A query has at most one step queued, so the queue is sized for the queries of
 * all open connections. A query that was terminated early may still have a step there. A full queue
 * rejects a step, and the caller retries or reports it.
 *
 * <p>Thread-safe.
 */
public final class ScanExecutor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ScanExecutor.class);

  public static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final ThreadPoolExecutor executor;
  private final ThreadLocal<byte[]> page;

  public ScanExecutor(int threadCount, int queueCapacity, int pageBytes) {
    AtomicInteger number = new AtomicInteger();
    executor =
        new ThreadPoolExecutor(
            threadCount,
            threadCount,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(queueCapacity),
            task -> {
              Thread thread = new Thread(task, "leasequery-scan-" + number.incrementAndGet());
              thread.setDaemon(true);
              return thread;
            },
            (task, pool) -> {
              if (pool.isShutdown()) {
                throw new RejectedExecutionException("the node is stopping");
              }
              LOG.warn(
                  "event=scans_full limit={} the queue for store reads is full, so"
                      + " leasequeries wait or fail; add CPUs if it continues",
                  queueCapacity);
              throw new RejectedExecutionException(
                  "the server is overloaded: its read queue is full (limit "
                      + queueCapacity
                      + "); try again later");
            });
    page = ThreadLocal.withInitial(() -> new byte[pageBytes]);
  }

  /**
   * Queues a step.
   *
   * @throws RejectedExecutionException if the executor is closed or its queue is full; the message
   *     is suitable for the requestor
   */
  public void execute(Runnable step) {
    executor.execute(step);
  }

  boolean isQueueEmpty() {
    return executor.getQueue().isEmpty();
  }

  public boolean isClosed() {
    return executor.isShutdown();
  }

  /** Returns the calling thread's page buffer, which each step overwrites. */
  public byte[] page() {
    return page.get();
  }

  /** Runs the queued steps for at most {@link #CLOSE_TIMEOUT}, then stops the threads. */
  @Override
  public void close() {
    executor.shutdown();
    try {
      if (!executor.awaitTermination(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        executor.shutdownNow();
      }
    } catch (InterruptedException e) {
      executor.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
