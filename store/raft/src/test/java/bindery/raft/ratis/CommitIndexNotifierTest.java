package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that a log appender loses no wake-up. */
final class CommitIndexNotifierTest {
  @Test
  void await_signalledJustBefore_returnsOnce() throws InterruptedException {
    CommitIndexNotifier.PermitSignal signal = new CommitIndexNotifier.PermitSignal();

    signal.signal();
    signal.signal();

    assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isTrue();
    assertThat(signal.await(1, TimeUnit.MILLISECONDS)).isFalse();
  }
}
