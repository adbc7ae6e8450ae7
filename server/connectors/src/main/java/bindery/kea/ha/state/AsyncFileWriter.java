package bindery.kea.ha.state;

import bindery.base.Scheduler;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes files in order on its own thread, so a slow disk does not delay Kea. Thread-safe. */
public final class AsyncFileWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AsyncFileWriter.class);
  public static final int CLOSE_TIMEOUT_SECONDS = 1;

  private final ExecutorService executor;

  AsyncFileWriter(String threadName, Scheduler scheduler) {
    executor = scheduler.newExecutor(threadName, 1);
  }

  /** Queues a write; does nothing after {@link #close}. */
  synchronized void submit(Runnable write) {
    if (!executor.isShutdown()) {
      executor.execute(write);
    }
  }

  /** Waits up to {@value #CLOSE_TIMEOUT_SECONDS} s for the queued writes. */
  @Override
  public void close() {
    synchronized (this) {
      executor.shutdown();
    }
    try {
      if (!executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn(
            "event=kea_state_unwritten writing the state files did not finish within {} s"
                + " at shutdown; check the disk. The Kea feeder reconciles all leases at its"
                + " next start",
            CLOSE_TIMEOUT_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
