package bindery.console;

import bindery.store.scan.BindingCensus;
import bindery.util.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the bindings for the console on a background thread. Counting a large store takes many
 * seconds, and must not occupy the threads that also serve {@code /readyz}. Thread-safe.
 */
final class StatusPageCensus {
  private static final Logger LOG = LoggerFactory.getLogger(StatusPageCensus.class);

  private final Supplier<BindingCensus> counter;
  private final Duration wait;
  private final ThreadFactory threads = new DaemonThreads("census");
  private final AtomicBoolean isCounting = new AtomicBoolean();
  private volatile @Nullable BindingCensus latest;

  /**
   * Creates an instance without a result.
   *
   * @param counter may block; it must cache its result, and fail once the node stops
   * @param wait how long the caller that starts a count waits for it
   */
  StatusPageCensus(Supplier<BindingCensus> counter, Duration wait) {
    this.counter = counter;
    this.wait = wait;
  }

  /** Starts a count unless one is running, and returns the latest result, if there is one. */
  Optional<BindingCensus> get() {
    if (isCounting.compareAndSet(false, true)) {
      Thread thread = threads.newThread(this::count);
      thread.start();
      try {
        thread.join(wait.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    return Optional.ofNullable(latest);
  }

  private void count() {
    try {
      latest = counter.get();
    } catch (RuntimeException e) {
      LOG.debug("event=figure_not_read bindings {}; the console keeps its count", e.toString());
    } finally {
      isCounting.set(false);
    }
  }
}
