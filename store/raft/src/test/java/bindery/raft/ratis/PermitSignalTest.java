package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that a log appender loses no wake-up. */
final class PermitSignalTest {
  @Test
  void await_signalledJustBefore_returnsOnce() throws InterruptedException {
    PermitSignal signal = new PermitSignal();

    signal.signal();
    signal.signal();

    assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isTrue();
    assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
  }
}
