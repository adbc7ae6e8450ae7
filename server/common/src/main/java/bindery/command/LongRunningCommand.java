package bindery.command;

import bindery.logging.ProcessLog;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;

/** Runs a command until SIGTERM or SIGINT, then exits the process with 0 after a clean shutdown. */
public final class LongRunningCommand {
  private LongRunningCommand() {}

  /**
   * Runs the task on this thread. A signal calls {@code stop}; the process then exits with 0 when
   * the task returns, or with 1 after the timeout. By default the JVM would exit as if it had been
   * killed. A deadlock halts the process; see {@link DeadlockDetector}.
   *
   * @param stop asks the task to stop; must be thread-safe and must not block
   * @param reload runs on SIGHUP; must be thread-safe and must not block
   * @param timeout must be longer than the task waits for in-flight work
   * @param err receives an error on timeout
   * @return the task's result, if it finished by itself
   */
  public static <T> T run(
      Callable<T> task, Runnable stop, Runnable reload, Duration timeout, PrintWriter err)
      throws Exception {
    ProcessLog.startQueue();
    try (StopHook hook = new StopHook(stop, timeout, stopped -> halt(stopped, timeout, err));
        ReloadSignal signal = new ReloadSignal(reload);
        DeadlockDetector deadlocks = new DeadlockDetector()) {
      // Without its handler, SIGHUP would run the hook, and so look like a requested stop.
      signal.start();
      hook.start();
      deadlocks.start();
      return task.call();
    }
  }

  private static void halt(boolean stopped, Duration timeout, PrintWriter err) {
    if (!stopped) {
      err.println(
          "Error: shutdown timed out after "
              + timeout.toSeconds()
              + " s; work in progress may be repeated at the next start");
      err.flush();
    }
    ProcessLog.flushAndHalt((stopped ? ExitCode.OK : ExitCode.ERROR).number());
  }
}
