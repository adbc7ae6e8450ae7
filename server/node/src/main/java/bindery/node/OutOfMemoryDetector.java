package bindery.node;

import bindery.base.BackgroundRunner;
import bindery.util.DaemonThreads;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Detects that the process has exhausted its direct memory or native threads. The JVM's exit-on-OOM
 * flag covers only the heap.
 *
 * <p>Libraries catch such errors, or store them in a future, and continue. So this class
 * periodically starts a thread, and allocates a buffer when direct memory is low. A single failed
 * allocation is tolerated. A failure to start a thread is reported at once, because its task may be
 * lost permanently; that includes a failure passed to any logger, at any level. Thread-safe.
 */
final class OutOfMemoryDetector extends TurboFilter implements AutoCloseable {
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(2);

  /** The largest allocation that the buffer pools make. */
  private static final int PROBE_BYTES = 4 << 20;

  // Tolerates bursts. Buffers held by stalled requestors are freed only after the data timeout.
  private static final int FAILURES_MAX = 3;

  private static final int CAUSES_MAX = 20;
  private static final String THREAD_ERROR_TEXT = "native thread"; // the JVM's wording

  private final Consumer<String> onShortage;
  private final BackgroundRunner runner = new BackgroundRunner("memory-watch");
  private int consecutiveFailures; // confined to the probe thread

  private OutOfMemoryDetector(Consumer<String> onShortage) {
    this.onShortage = onShortage;
  }

  /**
   * Starts probing.
   *
   * @param onShortage receives the cause and the remedy, possibly more than once; it should exit
   *     the process
   */
  static OutOfMemoryDetector start(Consumer<String> onShortage) {
    OutOfMemoryDetector detector = new OutOfMemoryDetector(onShortage);
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.addTurboFilter(detector);
    }
    detector.runner.repeat("memory-probe", PROBE_INTERVAL, PROBE_INTERVAL, detector::probe);
    return detector;
  }

  private void probe() {
    try {
      new DaemonThreads("memory-tried").newThread(() -> {}).start();
      if (directMemoryUsed() > DirectMemoryCheck.maxDirectMemory() - PROBE_BYTES) {
        // The JVM first collects unreferenced buffers, and later this one.
        var unused = ByteBuffer.allocateDirect(PROBE_BYTES);
      }
      consecutiveFailures = 0;
    } catch (OutOfMemoryError e) {
      consecutiveFailures++;
      if (isThreadExhaustion(e) || consecutiveFailures >= FAILURES_MAX) {
        onShortage.accept(describe(e));
      }
    }
  }

  /** Returns the allocated direct memory in bytes, including buffers not yet collected. */
  private static long directMemoryUsed() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getTotalCapacity)
        .sum();
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable failure) {
    Throwable logged = failure;
    if (logged == null
        && arguments != null
        && arguments.length > 0
        && arguments[arguments.length - 1] instanceof Throwable last) {
      logged = last;
    }
    OutOfMemoryError error = findOutOfMemory(logged);
    if (error != null && isThreadExhaustion(error)) {
      onShortage.accept(describe(error));
    }
    return FilterReply.NEUTRAL;
  }

  /** Returns the cause and the remedy if the failure was caused by an {@link OutOfMemoryError}. */
  static Optional<String> describeShortage(Throwable failure) {
    return Optional.ofNullable(findOutOfMemory(failure)).map(OutOfMemoryDetector::describe);
  }

  private static @Nullable OutOfMemoryError findOutOfMemory(@Nullable Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < CAUSES_MAX && cause != null; i++) {
      if (cause instanceof OutOfMemoryError error) {
        return error;
      }
      cause = cause.getCause();
    }
    return null;
  }

  private static boolean isThreadExhaustion(OutOfMemoryError error) {
    return String.valueOf(error.getMessage()).contains(THREAD_ERROR_TEXT);
  }

  private static String describe(OutOfMemoryError error) {
    String message = String.valueOf(error.getMessage());
    if (isThreadExhaustion(error)) {
      return "this process cannot start more threads: "
          + message
          + " (raise TasksMax of the service, the pids limit of the container, or ulimit -u)";
    }
    String remedy;
    if (message.contains("direct")) {
      remedy = "raise -XX:MaxDirectMemorySize in BINDERY_JAVA_OPTS";
    } else if (message.contains("heap")) {
      remedy = "raise -Xmx in BINDERY_JAVA_OPTS";
    } else {
      remedy = "give the host or container more memory";
    }
    return "this process is out of memory: " + message + " (" + remedy + ")";
  }

  @Override
  public void close() {
    runner.close();
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      context.getTurboFilterList().remove(this);
    }
  }
}
