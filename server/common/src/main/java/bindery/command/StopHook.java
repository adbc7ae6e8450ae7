package bindery.command;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Stops a running command on SIGTERM or SIGINT, and delays the JVM's exit until the command has
 * finished or a timeout expires. Active from {@link #start} until closed.
 */
public final class StopHook implements AutoCloseable {
  private final CountDownLatch finished = new CountDownLatch(1);
  private final Thread hook;
  private volatile boolean isSignalled;

  @FunctionalInterface
  public interface ExitAction {
    /**
     * Runs last. If it returns, the process exits with the signal's usual status.
     *
     * @param stopped whether the command finished in time
     */
    void run(boolean stopped);
  }

  /** Creates an inactive hook. {@code stop} must be thread-safe and must not block. */
  public StopHook(Runnable stop, Duration timeout, ExitAction exitAction) {
    hook =
        new Thread(
            () -> {
              isSignalled = true;
              stop.run();
              exitAction.run(awaitFinished(timeout));
            },
            "stop");
  }

  public void start() {
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException e) {
      hook.start(); // shutdown has already begun
    }
  }

  private boolean awaitFinished(Duration timeout) {
    try {
      return finished.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Signals that the command has finished. */
  @Override
  public void close() {
    finished.countDown();
    if (isSignalled) {
      return;
    }
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // Shutdown has just begun; the hook will see that the command has finished.
    }
  }
}
