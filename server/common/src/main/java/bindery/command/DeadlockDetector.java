package bindery.command;

import bindery.base.BackgroundRunner;
import bindery.logging.ProcessLog;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects threads that wait for each other's locks, logs their stacks, and halts the process with
 * exit code 1, so that systemd restarts it. An orderly stop would wait for those threads.
 *
 * <p>Two checks in a row must find the same threads. A cycle with a timed or interruptible wait is
 * ignored, because it can end. Java does not report a cycle through a future, a latch or a held
 * read lock.
 */
public final class DeadlockDetector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DeadlockDetector.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
  private static final int FRAMES_MAX = 100; // keeps a line below journald's limit of 48 KiB

  private final BackgroundRunner runner = new BackgroundRunner("deadlock-watch");
  private final Consumer<List<String>> onDeadlock;
  private Set<Long> suspects = Set.of(); // confined to the checking thread

  /**
   * Creates a detector without starting it.
   *
   * @param onDeadlock receives a description of each deadlocked thread
   */
  DeadlockDetector(Consumer<List<String>> onDeadlock) {
    this.onDeadlock = onDeadlock;
  }

  /** Creates a detector that halts the process, without starting it. */
  public DeadlockDetector() {
    this(DeadlockDetector::logAndHalt);
  }

  /** Starts the checks. The first is delayed, so that its classes do not slow the startup. */
  public void start() {
    if (ModuleLayer.boot().findModule("java.management").isPresent()) {
      runner.repeat("deadlock-check", CHECK_INTERVAL, CHECK_INTERVAL, this::check);
    } else {
      LOG.warn(
          "event=deadlock_check_unavailable the Java runtime lacks the module java.management, so"
              + " this program cannot detect a deadlock; use a complete runtime, or add the module"
              + " with jlink --add-modules");
    }
  }

  void check() {
    Map<Long, ThreadInfo> deadlocked = findDeadlockedThreads();
    if (!deadlocked.isEmpty() && deadlocked.keySet().equals(suspects)) {
      onDeadlock.accept(deadlocked.values().stream().map(DeadlockDetector::describe).toList());
    }
    suspects = deadlocked.keySet();
  }

  /** Returns the threads of all cycles that cannot end, by their IDs. */
  private static Map<Long, ThreadInfo> findDeadlockedThreads() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long[] ids = threads.findDeadlockedThreads();
    Map<Long, ThreadInfo> waiting = new TreeMap<>();
    if (ids != null) {
      for (ThreadInfo thread : threads.getThreadInfo(ids, FRAMES_MAX)) {
        if (thread != null && !canStopWaiting(thread)) {
          waiting.put(thread.getThreadId(), thread);
        }
      }
    }
    // Java also reports threads that only wait for a member of a cycle.
    Map<Long, ThreadInfo> inCycles = new TreeMap<>(waiting);
    inCycles.values().removeIf(thread -> !waitsForItself(thread, waiting));
    return inCycles;
  }

  private static boolean canStopWaiting(ThreadInfo thread) {
    return thread.getThreadState() == Thread.State.TIMED_WAITING
        || Arrays.stream(thread.getStackTrace())
            .takeWhile(frame -> "java.base".equals(frame.getModuleName()))
            .anyMatch(frame -> frame.getMethodName().equals("lockInterruptibly"));
  }

  private static boolean waitsForItself(ThreadInfo thread, Map<Long, ThreadInfo> waiting) {
    ThreadInfo next = thread;
    for (int i = 0; i < waiting.size() && next != null; i++) {
      if (next.getLockOwnerId() == thread.getThreadId()) {
        return true;
      }
      next = waiting.get(next.getLockOwnerId());
    }
    return false;
  }

  // The stack is part of the message, because the text log shows only one frame of an exception.
  private static String describe(ThreadInfo thread) {
    return "thread=\"%s\" lock=%s owner=\"%s\" stack=\"%s\""
        .formatted(
            thread.getThreadName(),
            thread.getLockName(),
            thread.getLockOwnerName(),
            Arrays.stream(thread.getStackTrace())
                .map(StackTraceElement::toString)
                .collect(Collectors.joining(" < ")));
  }

  private static void logAndHalt(List<String> threads) {
    ProcessLog.logAndHalt(
        () ->
            threads.forEach(
                thread ->
                    LOG.error(
                        "event=deadlock threads wait for each other's locks, so the process exits"
                            + " with code 1; report a bug with these lines: {}",
                        thread)),
        threads.stream().map(thread -> "event=deadlock " + thread).toList(),
        ExitCode.ERROR.number());
  }

  @Override
  public void close() {
    runner.close();
  }
}
