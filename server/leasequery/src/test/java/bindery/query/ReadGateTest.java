package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.store.ReadPoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests each read mode with and without a quorum. */
final class ReadGateTest {
  private static final ReadPoint POINT = new ReadPoint(7, 1_700_000_000_000L, 0);

  private final AtomicLong nanos = new AtomicLong();
  private final AtomicInteger barriers = new AtomicInteger();
  private final Executor readExecutor =
      read -> {
        throw new AssertionError("no snapshot is needed");
      };
  private CompletionStage<ReadPoint> outcome = CompletableFuture.completedStage(POINT);

  private ReadGate gate(ReadMode mode) {
    return new ReadGate(
        () -> {
          barriers.incrementAndGet();
          return outcome;
        },
        mode,
        () -> {
          throw new AssertionError("no snapshot is needed");
        },
        readExecutor,
        nanos::get,
        () -> {
          throw new AssertionError("no wall clock is needed");
        });
  }

  private void loseQuorum() {
    outcome = CompletableFuture.failedStage(new IllegalStateException("no leader"));
  }

  private static ReadPoint pass(ReadGate gate) {
    return gate.pass(false).toCompletableFuture().join();
  }

  @Test
  void pass_barrierSucceeds_returnsReadPoint() {
    assertThat(pass(gate(ReadMode.LINEARIZABLE))).isEqualTo(POINT);
  }

  // V-26
  @Test
  void pass_linearizableWithoutQuorum_isRefusedWithTheReason() {
    ReadGate gate = gate(ReadMode.LINEARIZABLE);
    pass(gate);
    loseQuorum();

    assertThatThrownBy(() -> pass(gate))
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOf(ReadRefusedException.class)
        .hasMessageContaining("cannot reach a quorum")
        .hasMessageContaining("no leader");
    assertThat(gate.staleReads()).isZero();
  }

  @Test
  void pass_nodeLagging_isRefusedWithoutMentioningQuorum() {
    outcome =
        CompletableFuture.failedStage(
            new ReadRefusedException("this node is behind", new IllegalStateException()));

    assertThatThrownBy(() -> pass(gate(ReadMode.LINEARIZABLE)))
        .cause()
        .isInstanceOf(ReadRefusedException.class)
        .hasMessage("this node is behind");
  }

  @Test
  void pass_barrierThrows_isRefusedLikeAFailure() {
    ReadGate gate =
        new ReadGate(
            () -> {
              throw new IllegalStateException("stopped");
            },
            ReadMode.LINEARIZABLE,
            () -> {
              throw new AssertionError("no snapshot is needed");
            },
            readExecutor,
            nanos::get,
            nanos::get);

    assertThatThrownBy(() -> pass(gate)).cause().hasMessageContaining("stopped");
  }

  @Test
  void pass_boundedWithoutQuorum_servesUpToTheBoundAndNotBeyond() {
    ReadGate gate = gate(ReadMode.bounded(Duration.ofSeconds(30)));
    pass(gate);
    loseQuorum();

    nanos.set(Duration.ofSeconds(30).toNanos());
    assertThat(pass(gate)).isEqualTo(POINT);
    assertThat(gate.staleReads()).isEqualTo(1);

    nanos.incrementAndGet();
    assertThatThrownBy(() -> pass(gate)).cause().hasMessageContaining("(limit 30 s)");
    assertThat(gate.staleReads()).isEqualTo(1);
  }

  @Test
  void pass_boundedAndKnownToLackAQuorum_answersAtOnceAndProbesInTheBackground() {
    ReadGate gate = gate(ReadMode.bounded(Duration.ofSeconds(30)));
    pass(gate);
    loseQuorum();
    pass(gate);
    CompletableFuture<ReadPoint> pending = new CompletableFuture<>();
    outcome = pending;
    barriers.set(0);

    assertThat(gate.pass(false).toCompletableFuture()).isCompletedWithValue(POINT);
    assertThat(gate.pass(true).toCompletableFuture()).isCompletedWithValue(POINT);
    assertThat(barriers).hasValue(1);

    pending.complete(POINT);
    outcome = new CompletableFuture<>();
    assertThat(gate.pass(false).toCompletableFuture()).isNotDone();
  }

  @Test
  void pass_boundedAfterARestart_isRefusedSinceTheAgeIsUnknown() {
    ReadGate gate = gate(ReadMode.bounded(Duration.ofSeconds(30)));
    loseQuorum();

    assertThatThrownBy(() -> pass(gate))
        .cause()
        .hasMessageContaining("is unknown, because it has had no quorum since it started");
  }

  @Test
  void pass_unlimitedWithoutQuorum_servesAtAnyAge() {
    ReadGate gate = gate(ReadMode.UNLIMITED);
    pass(gate);
    loseQuorum();
    nanos.set(Duration.ofDays(3).toNanos());

    assertThat(pass(gate)).isEqualTo(POINT);
    assertThat(gate.staleReads()).isEqualTo(1);
  }

  // The thread that completes a barrier must not wait for the disk.
  @Test
  void pass_unlimitedAfterARestart_readsOnTheReadExecutor(@TempDir Path directory) {
    try (QueryStoreFixture store = QueryStoreFixture.neverFed(directory)) {
      List<Runnable> queued = new ArrayList<>();
      ReadGate gate =
          new ReadGate(
              () -> CompletableFuture.failedStage(new IllegalStateException("no leader")),
              ReadMode.UNLIMITED,
              store::view,
              queued::add,
              nanos::get,
              () -> QueryStoreFixture.NOW * 1_000 + 5);
      CompletableFuture<ReadPoint> result = gate.pass(false).toCompletableFuture();
      assertThat(result).isNotDone();

      queued.forEach(Runnable::run);
      assertThat(queued).hasSize(1);
      assertThat(result.join().clusterTimeMillis()).isEqualTo(QueryStoreFixture.NOW * 1_000 + 5);
    }
  }

  @Test
  void pass_unlimitedAfterARestart_executorFull_fails() {
    ReadGate gate =
        new ReadGate(
            () -> CompletableFuture.failedStage(new IllegalStateException("no leader")),
            ReadMode.UNLIMITED,
            () -> {
              throw new AssertionError("no snapshot may be read");
            },
            read -> {
              throw new RejectedExecutionException("its read queue is full");
            },
            nanos::get,
            nanos::get);

    assertThatThrownBy(() -> pass(gate)).hasMessageContaining("its read queue is full");
  }

  @Test
  void pass_olderBarrierSucceedsLate_keepsTheNewestSent() {
    ReadGate gate = gate(ReadMode.bounded(Duration.ofSeconds(30)));
    ReadPoint newest = new ReadPoint(9, POINT.clusterTimeMillis(), 500);
    outcome = CompletableFuture.completedStage(newest);
    pass(gate);
    outcome = CompletableFuture.completedStage(POINT);
    pass(gate);
    loseQuorum();

    assertThat(pass(gate)).isEqualTo(newest);
  }

  @Test
  void refresh_onlyWhenBoundedAndDue_sendsABarrier() {
    ReadGate linearizable = gate(ReadMode.LINEARIZABLE);
    linearizable.refresh(Duration.ofSeconds(5));
    assertThat(barriers).hasValue(0);

    ReadGate bounded = gate(ReadMode.bounded(Duration.ofSeconds(30)));
    bounded.refresh(Duration.ofSeconds(5));
    assertThat(barriers).hasValue(1);
    bounded.refresh(Duration.ofSeconds(5));
    assertThat(barriers).hasValue(1);
    nanos.set(Duration.ofSeconds(5).toNanos());
    bounded.refresh(Duration.ofSeconds(5));
    assertThat(barriers).hasValue(2);
  }

  @Test
  void readMode_boundDoesNotMatchKind_throws() {
    assertThatThrownBy(() -> ReadMode.bounded(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new ReadMode(ReadMode.Kind.LINEARIZABLE, Duration.ofSeconds(1)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void pass_batchWithoutQuorum_countsEachQueryAsStale() {
    ReadGate gate = gate(ReadMode.UNLIMITED);
    pass(gate);
    loseQuorum();

    assertThat(gate.pass(false, 5, new SharedBarrier()).toCompletableFuture().join())
        .isEqualTo(POINT);
    assertThat(gate.staleReads()).isEqualTo(5);
  }

  @Test
  void sharedBarrier_isRunOnceForEachKind_untilItsResultIsOld() {
    ReadGate gate = gate(ReadMode.LINEARIZABLE);
    SharedBarrier shared = new SharedBarrier();
    for (int i = 0; i < 4; i++) {
      assertThat(gate.pass(i % 2 == 0, 1, shared)).isCompletedWithValue(POINT);
    }
    assertThat(barriers).hasValue(2);

    loseQuorum();
    nanos.addAndGet(SharedBarrier.RESULT_AGE_MAX.toNanos() + 1);

    assertThat(gate.pass(false, 1, shared)).isCompletedExceptionally();
    assertThat(gate.pass(false, 1, shared)).isCompletedExceptionally();
    assertThat(barriers).hasValue(3);
  }
}
