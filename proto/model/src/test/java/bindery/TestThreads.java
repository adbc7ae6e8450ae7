package bindery;

import java.util.concurrent.Executor;

/**
 * Provides the executor for the background tasks of tests, which usually block.
 *
 * <p>The default executor of a {@code CompletableFuture} is the common pool. It has one thread less
 * than the machine has cores, so a task could wait forever behind one that blocks.
 */
public final class TestThreads {
  /** Runs each task on a new daemon thread. */
  public static final Executor NEW_THREAD =
      task -> {
        Thread thread = new Thread(task, "test-task");
        thread.setDaemon(true);
        thread.start();
      };

  private TestThreads() {}
}
