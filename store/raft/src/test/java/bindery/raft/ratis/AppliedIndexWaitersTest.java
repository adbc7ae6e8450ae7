package bindery.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AppliedIndexWaitersTest {
  private final AppliedIndexWaiters waiters = new AppliedIndexWaiters(10);

  @Test
  void await_alreadyApplied_isDone() {
    assertThat(waiters.await(10)).isDone();
    assertThat(waiters.await(11)).isNotDone();
  }

  @Test
  void advanceTo_index_completesWaitersUpToIt() {
    CompletableFuture<Void> near = waiters.await(11);
    CompletableFuture<Void> same = waiters.await(11);
    CompletableFuture<Void> far = waiters.await(13);

    waiters.advanceTo(12);

    assertThat(near).isDone();
    assertThat(same).isDone();
    assertThat(far).isNotDone();
  }

  @Test
  void remove_oneWaiter_keepsTheOthers() {
    CompletableFuture<Void> removed = waiters.await(11);
    CompletableFuture<Void> remaining = waiters.await(11);
    waiters.remove(11, removed);

    waiters.advanceTo(11);

    assertThat(removed).isNotDone();
    assertThat(remaining).isDone();
  }
}
