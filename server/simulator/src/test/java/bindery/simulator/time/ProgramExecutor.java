package bindery.simulator.time;

import bindery.simulator.time.EventLoop.Priority;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a program's delayed tasks in the event loop, and its other tasks at once. A task that blocks
 * delays no other task. The executor of a dead program is shut down.
 */
final class ProgramExecutor extends AbstractExecutorService implements ScheduledExecutorService {
  private final EventLoop loop;
  private final Program program;
  private final Priority priority;
  private final List<Timer<?>> running = new ArrayList<>();
  private boolean isShutdown;

  ProgramExecutor(EventLoop loop, Program program, Priority priority) {
    this.loop = loop;
    this.program = program;
    this.priority = priority;
  }

  private final class Timer<V> extends FutureTask<V> implements ScheduledFuture<V> {
    private final long dueMillis;

    Timer(Callable<V> work, long dueMillis) {
      super(work);
      this.dueMillis = dueMillis;
    }

    void fire() {
      if (!isShutdown) {
        running.add(this);
        run();
        running.remove(this);
      }
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(dueMillis - loop.millis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.MILLISECONDS), other.getDelay(TimeUnit.MILLISECONDS));
    }
  }

  private void checkRunning() {
    if (isShutdown()) {
      throw new RejectedExecutionException("the executor is shut down");
    }
  }

  @Override
  public void execute(Runnable work) {
    checkRunning();
    work.run();
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
    return schedule(Executors.callable(work), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> work, long delay, TimeUnit unit) {
    checkRunning();
    long delayMillis = TimeUnit.NANOSECONDS.toMillis(unit.toNanos(delay) + 999_999); // never early
    Timer<V> timer = new Timer<>(work, loop.millis() + delayMillis);
    var unused = loop.schedule(program, priority, delayMillis, timer::fire);
    return timer;
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable work, long delay, long period, TimeUnit unit) {
    throw new UnsupportedOperationException("BackgroundRunner repeats its tasks itself");
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable work, long delay, long period, TimeUnit unit) {
    throw new UnsupportedOperationException("BackgroundRunner repeats its tasks itself");
  }

  @Override
  public void shutdown() {
    isShutdown = true;
  }

  @Override
  public List<Runnable> shutdownNow() {
    shutdown();
    running.forEach(task -> task.cancel(true));
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return isShutdown || program.isDead();
  }

  @Override
  public boolean isTerminated() {
    return isShutdown() && running.isEmpty();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated();
  }
}
