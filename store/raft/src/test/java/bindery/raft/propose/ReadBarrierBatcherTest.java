package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.store.ReadPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests which callers share a round, and recovery from failed rounds. */
final class ReadBarrierBatcherTest {
  private static final Duration LONG = Duration.ofMinutes(5);

  private final List<CompletableFuture<ReadPoint>> sent = new ArrayList<>();

  private ReadBarrierBatcher batcher(Duration timeout) {
    return new ReadBarrierBatcher(
        () -> {
          sent.add(new CompletableFuture<>());
          return sent.get(sent.size() - 1);
        },
        timeout,
        Runnable::run);
  }

  private static ReadPoint point(long revision) {
    return new ReadPoint(revision, 0, revision);
  }

  // The round in flight may predate a write that the new caller must see.
  @Test
  void join_roundInFlight_sharesTheNext() {
    ReadBarrierBatcher batcher = batcher(LONG);
    CompletableFuture<ReadPoint> first = batcher.join();
    CompletableFuture<ReadPoint> second = batcher.join();
    CompletableFuture<ReadPoint> third = batcher.join();
    sent.get(0).complete(point(1));

    assertThat(first.join().revision()).isEqualTo(1);
    assertThat(second).isNotDone();
    assertThat(sent).hasSize(2);
    sent.get(1).complete(point(2));
    assertThat(second.join().revision()).isEqualTo(2);
    assertThat(third.join().revision()).isEqualTo(2);
    assertThat(batcher.last()).isEqualTo(point(2));
  }

  // After an election hundreds of queries share a round, and then queue for slots in this order.
  @Test
  void join_manyShareARound_completesTheOldestFirst() {
    ReadBarrierBatcher batcher = batcher(LONG);
    List<Integer> completed = new ArrayList<>();
    for (int caller : List.of(0, 1, 2, 3)) {
      var unused = batcher.join().thenRun(() -> completed.add(caller));
    }

    sent.get(0).complete(point(1));
    sent.get(1).complete(point(2));

    assertThat(completed).containsExactly(0, 1, 2, 3);
  }

  @Test
  void join_roundFails_failsItsCallersAndStartsTheNext() {
    ReadBarrierBatcher batcher = batcher(LONG);
    CompletableFuture<ReadPoint> first = batcher.join();
    CompletableFuture<ReadPoint> second = batcher.join();
    sent.get(0).completeExceptionally(new IllegalStateException("no majority"));

    assertThatThrownBy(first::join).hasRootCauseMessage("no majority");
    sent.get(1).complete(point(2));
    assertThat(second.join().revision()).isEqualTo(2);
  }

  @Test
  void join_roundThrowsAtStart_failsOnlyThatRound() {
    List<Integer> started = new ArrayList<>();
    ReadBarrierBatcher batcher =
        new ReadBarrierBatcher(
            () -> {
              started.add(1);
              if (started.size() == 1) {
                throw new IllegalStateException("closing");
              }
              return CompletableFuture.completedFuture(point(7));
            },
            LONG,
            Runnable::run);

    assertThatThrownBy(() -> batcher.join().join()).hasRootCauseMessage("closing");
    assertThat(batcher.join().join().revision()).isEqualTo(7);
  }

  // A single node's rounds end at once, and under load another caller is always waiting.
  @Test
  void join_roundsEndAtOnce_leavesTheNextToTheExecutor() {
    List<Runnable> queued = new ArrayList<>();
    List<ReadBarrierBatcher> batcher = new ArrayList<>();
    batcher.add(
        new ReadBarrierBatcher(
            () -> {
              sent.add(batcher.get(0).join());
              return CompletableFuture.completedFuture(point(sent.size()));
            },
            LONG,
            queued::add));

    assertThat(batcher.get(0).join()).isCompletedWithValue(point(1));
    assertThat(sent).singleElement().matches(waiting -> !waiting.isDone());
    queued.get(0).run();

    assertThat(sent.get(0)).isCompletedWithValue(point(2));
  }

  // Its callers have timed out, and new ones must not queue behind it.
  @Test
  void join_roundHangs_isAbandoned() {
    List<Integer> started = new ArrayList<>();
    ReadBarrierBatcher batcher =
        new ReadBarrierBatcher(
            () -> {
              started.add(1);
              return started.size() == 1
                  ? new CompletableFuture<>()
                  : CompletableFuture.completedFuture(point(2));
            },
            Duration.ofMillis(20),
            Runnable::run);

    assertThatThrownBy(() -> batcher.join().join()).hasCauseInstanceOf(TimeoutException.class);
    await()
        .atMost(Duration.ofSeconds(60))
        .ignoreExceptions()
        .until(() -> batcher.join().join().revision() == 2);
  }
}
