package bindery.feed.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.Scheduler;
import bindery.store.ReadPoint;
import bindery.v1.PutLinkResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Checks that links are read off the barrier's thread, and that a failed read still completes the
 * call.
 */
final class LinkHandlerBarrierTest {
  private static final int TIMEOUT_SECONDS = 30;

  private final CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
  private final LinkHandler links =
      new LinkHandler(
          command -> new CompletableFuture<>(),
          () -> barrier,
          () -> {
            throw new IllegalStateException("no rows");
          },
          Scheduler.system());
  private final CompletableFuture<Void> answered = new CompletableFuture<>();
  private final StreamObserver<PutLinkResponse> response =
      new StreamObserver<>() {
        @Override
        public void onNext(PutLinkResponse value) {
          answered.complete(null);
        }

        @Override
        public void onError(Throwable failure) {
          answered.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
      };

  @Test
  void afterBarrier_doesNotRunOnTheThreadThatCompletesIt() throws Exception {
    CompletableFuture<Thread> reader = new CompletableFuture<>();
    links.afterBarrier(response, () -> reader.complete(Thread.currentThread()));

    barrier.complete(new ReadPoint(1, 1, 1));

    assertThat(reader.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isNotSameAs(Thread.currentThread());
  }

  @Test
  void afterBarrier_readFails_failsTheCall() {
    links.afterBarrier(
        response,
        () -> {
          var unused = links.view();
        });

    barrier.complete(new ReadPoint(1, 1, 1));

    assertThatThrownBy(() -> answered.get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
        .rootCause()
        .hasMessageContaining("no rows");
  }
}
