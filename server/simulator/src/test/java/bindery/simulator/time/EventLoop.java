package bindery.simulator.time;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the virtual clock, and runs the tasks of all simulated programs, one at a time.
 *
 * <p>The caller moves the clock with {@link #runDue}. A timer of more than 100 ms fires at the
 * first such call after it is due, so an idle feeder costs one poll for each call. A shorter timer
 * moves the clock itself.
 *
 * <p>Product code blocks, so tasks run on real threads. Exactly one thread has the <em>turn</em>. A
 * task that blocks keeps its thread, and passes the turn to the next task's. The order of the tasks
 * therefore never depends on the operating system, and no class of the simulator needs a lock.
 */
public final class EventLoop implements AutoCloseable {
  /**
   * The true time at which each day begins, in seconds since 1970. It is far in the future, so the
   * real change time of a file, which nothing can set, always lies before the day.
   */
  public static final long START_SECONDS = 3_960_000_000L;

  /** The longest delay of a timer that moves the clock. */
  static final long PROMPT_MILLIS = 100;

  private static final int TASKS_PER_RUN_MAX = 100_000;
  private static final Duration DEADLOCK_TIMEOUT = Duration.ofMinutes(5);

  /** Orders the tasks that are due at the same time. */
  enum Priority {
    MESSAGE,
    /** After a jump of the clock, a feeder must ping before others check whether it is silent. */
    PING,
    TIMER
  }

  /** Either work to start, or a thread to start or resume. */
  record Task(
      Program program,
      Priority priority,
      long dueMillis,
      boolean isPrompt,
      @Nullable Runnable work,
      @Nullable SimulatedThread thread) {}

  private final List<Task> tasks = new ArrayList<>();
  private final List<SimulatedThread> threads = new ArrayList<>();
  private final Deque<SimulatedThread> idleWorkers = new ArrayDeque<>();
  private final List<Program> programs = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private final Semaphore callerTurn = new Semaphore(0);
  private @Nullable Task workerTask;
  private long millis;
  private long limitMillis;
  private int tasksRun;

  /** Returns the true time, in milliseconds since the start of the day. */
  public long millis() {
    return millis;
  }

  /** Returns the true time, in seconds since the start of the day. */
  public int seconds() {
    return (int) (millis / 1_000);
  }

  /** Returns whether a task is calling, and not the caller of {@link #runDue}. */
  public static boolean isInTask() {
    return Thread.currentThread() instanceof SimulatedThread;
  }

  /** Returns a clock that is wrong by a number of seconds, which may change. */
  public InstantSource clock(LongSupplier secondsAhead) {
    return () -> Instant.ofEpochMilli((START_SECONDS + secondsAhead.getAsLong()) * 1_000 + millis);
  }

  /** Returns a new process on a host with this clock. */
  public Program newProgram(String name, InstantSource clock) {
    Program program = new Program(this, name, clock);
    programs.add(program);
    return program;
  }

  /** Returns the exceptions that have ended a task or a thread. */
  public List<String> failures() {
    return List.copyOf(failures);
  }

  public void reportFailure(String origin, Throwable failure) {
    List<StackTraceElement> top = Arrays.stream(failure.getStackTrace()).limit(3).toList();
    failures.add(origin + ": " + failure + " at " + top);
  }

  /** Moves the clock forward without running any task. */
  public void skipTo(long timeMillis) {
    millis = Math.max(millis, timeMillis);
  }

  /**
   * Moves the clock forward, and runs tasks until none is due. No task may call this.
   *
   * @throws IllegalStateException if the tasks do not end, or block on anything but their scheduler
   */
  public void runDue(long timeMillis) {
    skipTo(timeMillis);
    limitMillis = millis;
    tasksRun = 0;
    passTurn(takeNext());
    try {
      if (!callerTurn.tryAcquire(DEADLOCK_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new IllegalStateException("a task has blocked without its scheduler: " + stacks());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the simulation was interrupted", e);
    }
    if (tasksRun >= TASKS_PER_RUN_MAX) {
      throw new IllegalStateException("the tasks do not end at " + millis + " ms: " + stacks());
    }
  }

  private List<List<StackTraceElement>> stacks() {
    return threads.stream().map(each -> List.of(each.getStackTrace())).toList();
  }

  Task schedule(Program program, Priority priority, long delayMillis, Runnable work) {
    return add(
        new Task(
            program, priority, millis + delayMillis, delayMillis <= PROMPT_MILLIS, work, null));
  }

  Task scheduleTurn(Program program, Priority priority, long delayMillis, SimulatedThread thread) {
    return add(
        new Task(
            program, priority, millis + delayMillis, delayMillis <= PROMPT_MILLIS, null, thread));
  }

  private Task add(Task task) {
    tasks.add(task);
    return task;
  }

  void cancel(Task task) {
    tasks.remove(task);
  }

  /** Returns the threads that have started and not ended. */
  List<SimulatedThread> threads() {
    return threads;
  }

  /** Removes and returns the first task that is due, and moves the clock to it; null if none is. */
  @Nullable Task takeNext() {
    // The threads of a dead program still get their turn, in which they unwind.
    tasks.removeIf(task -> task.thread() == null && task.program().isDead());
    int first = -1;
    for (int i = 0; i < tasks.size(); i++) {
      Task task = tasks.get(i);
      if ((task.isPrompt() || task.dueMillis() <= limitMillis)
          && (first < 0 || precedes(task, tasks.get(first)))) {
        first = i;
      }
    }
    if (first < 0 || ++tasksRun >= TASKS_PER_RUN_MAX) {
      return null;
    }
    Task next = tasks.remove(first);
    skipTo(next.dueMillis());
    return next;
  }

  private boolean precedes(Task one, Task other) {
    long difference = Math.max(millis, one.dueMillis()) - Math.max(millis, other.dueMillis());
    return difference == 0 ? one.priority().compareTo(other.priority()) < 0 : difference < 0;
  }

  /**
   * Gives the turn to the task's thread, or to the caller of {@link #runDue} if it is null. The
   * calling thread must then touch no shared state until it has the turn again.
   */
  void passTurn(@Nullable Task next) {
    if (next == null) {
      callerTurn.release();
    } else if (next.thread() != null) {
      next.thread().giveTurn();
    } else {
      workerTask = next;
      SimulatedThread worker =
          idleWorkers.isEmpty()
              ? new SimulatedThread(this, "worker", null, this::work)
              : idleWorkers.pop();
      worker.giveTurn();
    }
  }

  // A worker runs consecutive tasks, because a change of thread costs more than most tasks.
  private void work() {
    SimulatedThread worker = SimulatedThread.current();
    while (workerTask != null) {
      Task task = workerTask;
      workerTask = null;
      while (task != null && task.work() != null) {
        worker.runAs(task.program(), task.work());
        task = takeNext();
      }
      idleWorkers.push(worker);
      worker.passTurnAndIdle(task);
    }
  }

  /** Kills all programs, and ends all threads. */
  @Override
  public void close() {
    programs.forEach(Program::kill);
    runDue(millis);
    while (!idleWorkers.isEmpty()) {
      idleWorkers.pop().giveTurn(); // a worker without a task ends
      callerTurn.acquireUninterruptibly();
    }
  }
}
