package bindery.simulator.time;

import bindery.simulator.time.EventLoop.Priority;
import bindery.simulator.time.EventLoop.Task;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs code only while it has the turn of its {@link EventLoop}. Its waits take virtual time, and
 * an interrupt ends such a wait.
 */
final class SimulatedThread extends Thread {
  private final EventLoop loop;
  private final Runnable body;
  private final Object ownMonitor = new Object();
  private @Nullable Program program; // null for an idle worker
  private Object monitor = ownMonitor; // the one that it waits on, which guards hasTurn
  private boolean hasTurn;
  private boolean hasStarted;
  private @Nullable Task alarm;
  private boolean isInterruptPending;

  /** Unwinds the thread of a killed program. */
  static final class Killed extends Error {}

  SimulatedThread(EventLoop loop, String name, @Nullable Program program, Runnable body) {
    super("simulated-" + name);
    this.loop = loop;
    this.program = program;
    this.body = body;
    setDaemon(true);
    setUncaughtExceptionHandler((thread, failure) -> loop.reportFailure(name, failure));
  }

  static SimulatedThread current() {
    if (Thread.currentThread() instanceof SimulatedThread thread) {
      return thread;
    }
    throw new IllegalStateException("only a task of the event loop can wait");
  }

  @Override
  public synchronized void start() {
    var unused = loop.scheduleTurn(Objects.requireNonNull(program), Priority.MESSAGE, 0, this);
  }

  @Override
  public void run() {
    try {
      if (program == null || !program.isDead()) {
        runAs(program, body);
      }
    } finally {
      loop.threads().remove(this);
      loop.passTurn(loop.takeNext());
    }
  }

  void runAs(@Nullable Program owner, Runnable work) {
    program = owner;
    try {
      work.run();
    } catch (Killed expected) {
      // Nothing is left of the program.
    } catch (RuntimeException | Error e) {
      getUncaughtExceptionHandler().uncaughtException(this, e);
    }
    program = null;
    isInterruptPending = false;
  }

  void giveTurn() {
    alarm = null;
    if (!hasStarted) {
      hasStarted = true;
      loop.threads().add(this);
      super.start();
      return;
    }
    Object awaited = monitor;
    synchronized (awaited) {
      hasTurn = true;
      awaited.notifyAll();
    }
  }

  void sleepFor(long delayMillis) throws InterruptedException {
    await(ownMonitor, delayMillis);
  }

  /** Releases the monitor, until the timeout, {@link #wake} or an interrupt. */
  void await(Object awaited, long timeoutMillis) throws InterruptedException {
    Program owner = Objects.requireNonNull(program);
    if (!owner.isDead() && !isInterruptPending) {
      alarm = loop.scheduleTurn(owner, Priority.TIMER, timeoutMillis, this);
      passTurnAndWait(loop.takeNext(), awaited);
    }
    if (owner.isDead()) {
      throw new Killed();
    }
    if (isInterruptPending) {
      isInterruptPending = false;
      throw new InterruptedException();
    }
  }

  void passTurnAndIdle(@Nullable Task next) {
    passTurnAndWait(next, ownMonitor);
  }

  private void passTurnAndWait(@Nullable Task next, Object awaited) {
    synchronized (awaited) {
      monitor = awaited;
      hasTurn = false;
      loop.passTurn(next);
      while (!hasTurn) {
        try {
          awaited.wait();
        } catch (InterruptedException e) {
          throw new AssertionError("interrupt() never sets the thread's own flag", e);
        }
      }
    }
  }

  Optional<Program> program() {
    return Optional.ofNullable(program);
  }

  boolean belongsTo(Program owner) {
    return owner.equals(program);
  }

  @SuppressWarnings("ReferenceEquality") // a monitor is an identity
  boolean awaits(Object candidate) {
    return monitor == candidate;
  }

  /** Ends the thread's wait, if it has one, once the tasks that are already due have run. */
  void wake() {
    if (alarm != null) {
      loop.cancel(alarm);
      alarm = loop.scheduleTurn(alarm.program(), Priority.TIMER, 0, this);
    }
  }

  @Override
  public void interrupt() {
    isInterruptPending = true;
    wake();
  }
}
