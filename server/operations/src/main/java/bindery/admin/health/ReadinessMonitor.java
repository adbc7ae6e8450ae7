package bindery.admin.health;

import bindery.base.BackgroundRunner;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls a node's readiness every second on its own thread, and reports changes to the log and to a
 * listener.
 */
public final class ReadinessMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReadinessMonitor.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final BackgroundRunner runner =
      new BackgroundRunner("readiness-watch", ReadinessMonitor::logFailure);
  private final Readiness readiness;
  private final Consumer<Boolean> listener;

  // Confined to the polling thread; null before the first poll.
  private @Nullable Boolean last;

  ReadinessMonitor(Readiness readiness, Consumer<Boolean> listener) {
    this.readiness = readiness;
    this.listener = listener;
  }

  /** Starts polling. The listener gets the initial state and each change, and must not block. */
  public static ReadinessMonitor start(Readiness readiness, Consumer<Boolean> listener) {
    ReadinessMonitor monitor = new ReadinessMonitor(readiness, listener);
    monitor.runner.repeat("readiness-check", Duration.ZERO, POLL_INTERVAL, monitor::poll);
    return monitor;
  }

  void poll() {
    boolean isReady = readiness.isReady();
    if (last != null && last == isReady) {
      return;
    }
    listener.accept(isReady);
    if (isReady) {
      LOG.info("event=ready the node has passed its readiness checks and can serve requests");
    } else if (last != null && !readiness.isStopping()) {
      // A node that starts or stops is expected to be unready.
      LOG.warn(
          "event=not_ready {}; the node is not ready to serve until these checks pass;"
              + " run bindery health",
          readiness.readinessChecks().stream()
              .filter(check -> !check.isOk())
              .map(check -> check.type().label() + ": " + check.text())
              .collect(Collectors.joining("; ")));
    }
    last = isReady;
  }

  private static void logFailure(String summary, Throwable failure) {
    LOG.warn(
        "event=readiness_watch_failed {}; the periodic readiness check failed to run and"
            + " will be retried; report a bug if it repeats",
        summary,
        failure);
  }

  @Override
  public void close() {
    runner.close();
  }
}
