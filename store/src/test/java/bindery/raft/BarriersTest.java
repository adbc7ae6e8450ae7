package bindery.raft;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Result;
import bindery.peer.v1.ReadIndexReply;
import bindery.store.ReadPoint;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** What instants a read point holds, on a clock of the test's. */
final class BarriersTest {
  private static final long STAMP = 1_700_000_000_000L;

  private final CompletableFuture<ReadIndexReply> readIndex = new CompletableFuture<>();
  private final CompletableFuture<Result> entry = new CompletableFuture<>();
  private final AppliedWaits waits = new AppliedWaits(0);
  private long nanos;

  private final Barriers barriers =
      new Barriers(
          () -> readIndex, () -> entry, waits, Duration.ofMinutes(5), Runnable::run, () -> nanos);

  // An election takes seconds, and only then somebody stamps the entry.
  @Test
  void ask_waitsForALeader_countsItsTimeFromWhenItWasHeard() {
    nanos = 1;
    CompletableFuture<ReadPoint> asked = barriers.ask();
    nanos = 2;
    readIndex.completeExceptionally(new IllegalStateException("no leader"));
    nanos = 3;
    entry.complete(Result.newBuilder().setRevision(7).setClusterTimeMillis(STAMP).build());
    nanos = 4;
    waits.applied(7);

    assertThat(asked.join()).isEqualTo(new ReadPoint(7, STAMP, 2, 3));
  }

  @Test
  void ask_leaderAnswers_countsItsTimeFromItsAnswerAndNotFromWhatIsAppliedLater() {
    nanos = 1;
    CompletableFuture<ReadPoint> asked = barriers.ask();
    nanos = 2;
    readIndex.complete(
        ReadIndexReply.newBuilder().setCommittedIndex(7).setClusterTimeMillis(STAMP).build());
    nanos = 3;
    waits.applied(7);

    assertThat(asked.join()).isEqualTo(new ReadPoint(7, STAMP, 1, 2));
  }

  // Else the second query would wait for the backlog of the first, and then for its own.
  @Test
  void ask_earlierBarrierIsNotAppliedYet_isSentAtOnce() {
    readIndex.complete(ReadIndexReply.newBuilder().setCommittedIndex(7).build());
    nanos = 1;
    CompletableFuture<ReadPoint> first = barriers.ask();
    nanos = 2;
    CompletableFuture<ReadPoint> second = barriers.ask();
    assertThat(barriers.confirmedIndex()).isEqualTo(7);
    assertThat(barriers.last()).isNull();
    nanos = 3;
    waits.applied(7);

    assertThat(first.join().sentNanos()).isEqualTo(1);
    assertThat(second.join().sentNanos()).isEqualTo(2);
    assertThat(barriers.last()).isEqualTo(second.join());
  }

  @Test
  void askLogged_entryTakesItsTime_countsItsTimeFromItsResult() {
    nanos = 1;
    CompletableFuture<ReadPoint> asked = barriers.askLogged();
    nanos = 2;
    entry.complete(Result.newBuilder().setRevision(7).setClusterTimeMillis(STAMP).build());
    nanos = 3;
    waits.applied(7);

    assertThat(asked.join()).isEqualTo(new ReadPoint(7, STAMP, 1, 2));
  }

  @Test
  void askLogged_leaderIsLostOnTheWay_mayBeAskedAgain() {
    entry.completeExceptionally(ProposalException.expired(true, Duration.ofSeconds(5)));

    assertThat(barriers.askLogged())
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .isInstanceOfSatisfying(
            ProposalException.class,
            failure -> assertThat(failure.kind()).isEqualTo(ProposalException.Kind.NO_LEADER));
  }
}
