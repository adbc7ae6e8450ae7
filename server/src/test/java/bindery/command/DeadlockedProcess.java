package bindery.command;

import bindery.cli.Main;
import bindery.logging.LogbackProvider;
import bindery.logging.ProcessLog;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs a process in which the threads "first" and "second" deadlock. The first argument is {@code
 * log-queue}, {@code full-stderr}, or {@code bindery} followed by that command's arguments.
 */
final class DeadlockedProcess {
  private static final int MORE_THAN_A_PIPE_HOLDS = 2 << 20;

  private DeadlockedProcess() {}

  public static void main(String[] arguments) throws Exception {
    String mode = arguments[0];
    if (mode.equals("bindery")) {
      deadlock(new Object());
      Main.main(Arrays.copyOfRange(arguments, 1, arguments.length));
    }
    LogbackProvider.install();
    var unused =
        LongRunningCommand.run(
            () -> {
              if (mode.equals("full-stderr")) {
                System.err.println("x".repeat(MORE_THAN_A_PIPE_HOLDS));
              }
              deadlock(mode.equals("log-queue") ? logQueue() : new Object());
              new CountDownLatch(1).await();
              return true;
            },
            () -> {},
            () -> {},
            Duration.ZERO,
            new PrintWriter(Writer.nullWriter()));
  }

  private static Object logQueue() throws ReflectiveOperationException {
    Field queue = ProcessLog.class.getDeclaredField("QUEUE");
    queue.setAccessible(true);
    return queue.get(null);
  }

  // A monitor and a ReentrantLock, like a reload and a TLS handshake.
  private static void deadlock(Object monitor) {
    Lock lock = new ReentrantLock();
    CountDownLatch bothHoldOne = new CountDownLatch(2);
    new Thread(() -> takeMonitorThenLock(monitor, lock, bothHoldOne), "first").start();
    new Thread(() -> takeLockThenMonitor(monitor, lock, bothHoldOne), "second").start();
  }

  private static void takeMonitorThenLock(Object monitor, Lock lock, CountDownLatch bothHoldOne) {
    synchronized (monitor) {
      bothHoldOne.countDown();
      Uninterruptibles.awaitUninterruptibly(bothHoldOne);
      lock.lock();
    }
  }

  private static void takeLockThenMonitor(Object monitor, Lock lock, CountDownLatch bothHoldOne) {
    lock.lock();
    try {
      bothHoldOne.countDown();
      Uninterruptibles.awaitUninterruptibly(bothHoldOne);
      synchronized (monitor) {
        throw new AssertionError("the other thread has released the monitor");
      }
    } finally {
      lock.unlock();
    }
  }
}
