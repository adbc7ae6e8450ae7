package bindery.simulator.time;

import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.simulator.time.EventLoop.Priority;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Stands for one process, and gives it the clocks and threads of an {@link EventLoop}. Its wall
 * clock is that of its host. After {@link #kill}, none of its tasks runs any more.
 */
public final class Program implements Scheduler {
  // Like that of System.nanoTime, the origin means nothing.
  private static final long UPTIME_MILLIS_AT_START = 1_000_000;

  private final EventLoop loop;
  private final String name;
  private final InstantSource clock;
  private boolean isDead;

  Program(EventLoop loop, String name, InstantSource clock) {
    this.loop = loop;
    this.name = name;
    this.clock = clock;
  }

  /**
   * Returns the name of the program whose task is running; empty if there is none, or it is dead.
   */
  public static Optional<String> currentName() {
    return Thread.currentThread() instanceof SimulatedThread thread
        ? thread.program().filter(program -> !program.isDead).map(program -> program.name)
        : Optional.empty();
  }

  /** Returns the monotonic time of the program whose task is running; 0 if there is none. */
  public static long currentNanoTime() {
    return Thread.currentThread() instanceof SimulatedThread thread
        ? thread.program().map(Program::nanoTime).orElse(0L)
        : 0;
  }

  public boolean isDead() {
    return isDead;
  }

  public void kill() {
    isDead = true;
    loop.threads().stream().filter(each -> each.belongsTo(this)).forEach(SimulatedThread::wake);
  }

  /** Delivers a message to this program, before any timer fires. */
  public void post(Runnable work) {
    var unused = loop.schedule(this, Priority.MESSAGE, 0, work);
  }

  @Override
  public Instant instant() {
    return clock.instant();
  }

  @Override
  public long nanoTime() {
    return TimeUnit.MILLISECONDS.toNanos(UPTIME_MILLIS_AT_START + loop.millis());
  }

  @Override
  public void sleep(Duration duration) throws InterruptedException {
    SimulatedThread.current().sleepFor(duration.toMillis());
  }

  // The timeout of a wait never moves the clock, so a loop of waits cannot run ahead of the day.
  @Override
  public void await(Object monitor, long timeoutMillis) throws InterruptedException {
    SimulatedThread.current().await(monitor, Math.max(timeoutMillis, EventLoop.PROMPT_MILLIS + 1));
  }

  @Override
  public void signalAll(Object monitor) {
    for (SimulatedThread thread : loop.threads()) {
      if (thread.awaits(monitor)) {
        thread.wake();
      }
    }
  }

  @Override
  public Thread newThread(String threadName, Runnable body) {
    return new SimulatedThread(loop, name + " " + threadName, this, body);
  }

  @Override
  public ExecutorService newExecutor(String threadName, int threads, int queuedMax) {
    return new ProgramExecutor(loop, this, Priority.TIMER);
  }

  @Override
  public BackgroundRunner newRunner(
      String threadName, int threads, BackgroundRunner.FailureLog log) {
    Priority priority = threadName.equals("feed-stream") ? Priority.PING : Priority.TIMER;
    return new BackgroundRunner(
        new ProgramExecutor(loop, this, priority),
        (summary, failure) -> {
          loop.reportFailure(name + " " + threadName, failure);
          log.log(summary, failure);
        });
  }
}
