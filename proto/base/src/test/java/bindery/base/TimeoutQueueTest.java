package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class TimeoutQueueTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  private static final Duration TIMEOUT = Duration.ofMillis(30);

  private final TimeoutQueue timeouts = new TimeoutQueue(TIMEOUT);

  private static void assertTimesOut(CompletableFuture<?> future) {
    assertThat(future)
        .failsWithin(LONG)
        .withThrowableThat()
        .withCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void add_behindCompletedFutures_failsEachAfterItsOwnTimeout() {
    for (int i = 0; i < 3; i++) {
      CompletableFuture<String> answered = new CompletableFuture<>();
      timeouts.add(answered);
      answered.complete("reply");
      CompletableFuture<String> unanswered = new CompletableFuture<>();
      long start = System.nanoTime();
      timeouts.add(unanswered);

      assertTimesOut(unanswered);
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(TIMEOUT);
      assertThat(answered).isCompletedWithValue("reply");
    }
  }

  // A barrier's next round starts when the previous one times out.
  @Test
  void add_fromTheCallbackOfATimeout_alsoTimesOut() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> second = new CompletableFuture<>();
    var unused = first.whenComplete((result, failure) -> timeouts.add(second));

    timeouts.add(first);

    assertTimesOut(second);
  }
}
