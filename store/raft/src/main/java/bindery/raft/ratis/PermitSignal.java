package bindery.raft.ratis;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes a log appender's thread. Unlike Ratis's own class, it keeps a signal that arrives just
 * before the thread begins to wait.
 */
final class PermitSignal extends AwaitForSignal {
  private final BlockingQueue<Boolean> permit = new ArrayBlockingQueue<>(1);

  PermitSignal() {
    super("log appender");
  }

  @Override
  public void await() throws InterruptedException {
    permit.take();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    return permit.poll(time, unit) != null;
  }

  @Override
  public void signal() {
    permit.offer(true);
  }
}
