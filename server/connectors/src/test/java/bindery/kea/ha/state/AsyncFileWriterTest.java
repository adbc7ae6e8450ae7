package bindery.kea.ha.state;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import java.lang.Thread.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** Tests that queued writes finish before the writer closes. */
final class AsyncFileWriterTest {
  private static final int PAUSES_MAX = 10_000;
  private static final long PAUSE_NANOS = 1_000_000;

  @Test
  void close_slowDisk_waitsForQueuedWrites() throws Exception {
    List<Integer> written = Collections.synchronizedList(new ArrayList<>());
    Thread closing = Thread.currentThread();
    CountDownLatch begun = new CountDownLatch(1);
    AsyncFileWriter writer = new AsyncFileWriter("late", Scheduler.system());
    writer.submit(
        () -> {
          begun.countDown();
          for (int i = 0; i < PAUSES_MAX && closing.getState() != State.TIMED_WAITING; i++) {
            LockSupport.parkNanos(PAUSE_NANOS); // until close() is waiting
          }
          written.add(1);
        });
    writer.submit(() -> written.add(2));
    begun.await();

    writer.close();
    writer.submit(() -> written.add(3));

    assertThat(written).containsExactly(1, 2);
  }
}
