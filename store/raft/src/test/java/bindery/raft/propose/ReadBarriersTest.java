package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Result;
import bindery.peer.v1.ReadIndexReply;
import bindery.raft.model.ProposalException;
import bindery.raft.ratis.AppliedIndexWaiters;
import bindery.store.ReadPoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** Checks the timestamps in a barrier's read point, on a simulated clock. */
final class ReadBarriersTest {
  private static final long TIMESTAMP = 1_700_000_000_000L;

  private final CompletableFuture<ReadIndexReply> readIndex = new CompletableFuture<>();
  private final CompletableFuture<Result> entry = new CompletableFuture<>();
  private final AppliedIndexWaiters waiters = new AppliedIndexWaiters(0);
  private long nanos;

  private final ReadBarriers barriers =
      new ReadBarriers(
          () -> readIndex, () -> entry, waiters, Duration.ofMinutes(5), Runnable::run, () -> nanos);

  // An election takes seconds, and the entry gets its timestamp only afterwards.
  @Test
  void barrier_readIndexFails_usesTimesOfTheLoggedBarrier() {
    nanos = 1;
    CompletableFuture<ReadPoint> result = barriers.barrier();
    nanos = 2;
    readIndex.completeExceptionally(new IllegalStateException("no leader"));
    nanos = 3;
    entry.complete(Result.newBuilder().setRevision(7).setClusterTimeMillis(TIMESTAMP).build());
    nanos = 4;
    waiters.advanceTo(7);

    assertThat(result.join()).isEqualTo(new ReadPoint(7, TIMESTAMP, 2, 3));
  }

  @Test
  void barrier_leaderReplies_usesReplyTimeNotApplyTime() {
    nanos = 1;
    CompletableFuture<ReadPoint> result = barriers.barrier();
    nanos = 2;
    readIndex.complete(
        ReadIndexReply.newBuilder().setCommittedIndex(7).setClusterTimeMillis(TIMESTAMP).build());
    nanos = 3;
    waiters.advanceTo(7);

    assertThat(result.join()).isEqualTo(new ReadPoint(7, TIMESTAMP, 1, 2));
  }

  // Otherwise the second query would wait for the first one's backlog, and then for its own.
  @Test
  void barrier_earlierBarrierNotYetApplied_isSentImmediately() {
    readIndex.complete(ReadIndexReply.newBuilder().setCommittedIndex(7).build());
    nanos = 1;
    CompletableFuture<ReadPoint> first = barriers.barrier();
    nanos = 2;
    CompletableFuture<ReadPoint> second = barriers.barrier();
    assertThat(barriers.confirmedIndex()).isEqualTo(7);
    assertThat(barriers.lastReadPoint()).isNull();
    nanos = 3;
    waiters.advanceTo(7);

    assertThat(first.join().sentNanos()).isEqualTo(1);
    assertThat(second.join().sentNanos()).isEqualTo(2);
    assertThat(barriers.lastReadPoint()).isEqualTo(second.join());
  }

  @Test
  void loggedBarrier_slowCommit_usesTimeOfTheResult() {
    nanos = 1;
    CompletableFuture<ReadPoint> result = barriers.loggedBarrier();
    nanos = 2;
    entry.complete(Result.newBuilder().setRevision(7).setClusterTimeMillis(TIMESTAMP).build());
    nanos = 3;
    waiters.advanceTo(7);

    assertThat(result.join()).isEqualTo(new ReadPoint(7, TIMESTAMP, 1, 2));
  }

  @Test
  void loggedBarrier_unknownOutcome_failsAsRetryable() {
    entry.completeExceptionally(ProposalException.timedOut(true, Duration.ofSeconds(5)));

    assertThat(barriers.loggedBarrier())
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .isInstanceOfSatisfying(
            ProposalException.class,
            failure -> assertThat(failure.kind()).isEqualTo(ProposalException.Kind.NO_LEADER));
  }
}
