package bindery.raft;

import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.model.FutureFailure;
import bindery.peer.v1.ReadIndexReply;
import bindery.store.ReadPoint;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The read barriers of this node, of two kinds, each shared by whoever asks while one is in flight.
 *
 * <p>The plain one asks for the {@link ReadIndex} and waits until that entry is applied here: a
 * round trip to the leader, and nothing written. Where none can be had at once, it is a logged one.
 *
 * <p>The logged one is an empty entry through the log, and the wait until that is applied here. So
 * the time that it tells is in the log: whatever is applied later is of that time or a later one,
 * whoever leads then.
 *
 * <p>A round ends when a majority has confirmed the index. The next round does not wait until this
 * node has applied it: else a query at a busy node would wait for the backlog twice.
 *
 * <p>Any thread.
 */
final class Barriers {
  private static final Logger LOG = LoggerFactory.getLogger(Barriers.class);
  private static final Command BARRIER =
      Command.newBuilder().setLevel(1).setBarrier(Barrier.getDefaultInstance()).build();

  private final Supplier<CompletableFuture<ReadIndexReply>> readIndex;
  private final Supplier<CompletableFuture<Result>> entry;
  private final AppliedWaits waits;
  private final Duration patience;
  private final Executor answers;
  private final LongSupplier nanos;
  private final SharedRounds plain;
  private final SharedRounds logged;
  private final AtomicReference<@Nullable ReadPoint> last = new AtomicReference<>();

  /**
   * Of a replica.
   *
   * @param patience how long whoever asks waits at most
   * @param answers runs whoever waits
   */
  Barriers(
      Proposals proposals,
      ReadIndex readIndex,
      AppliedWaits waits,
      Duration patience,
      Executor answers) {
    this(
        readIndex::ask,
        () -> proposals.proposeOwn(BARRIER, patience),
        waits,
        patience,
        answers,
        System::nanoTime);
  }

  /**
   * The same of any parts.
   *
   * @param readIndex asks for the read index, once
   * @param entry has an empty entry committed
   * @param nanos the monotonic clock of its read points
   */
  Barriers(
      Supplier<CompletableFuture<ReadIndexReply>> readIndex,
      Supplier<CompletableFuture<Result>> entry,
      AppliedWaits waits,
      Duration patience,
      Executor answers,
      LongSupplier nanos) {
    this.readIndex = readIndex;
    this.entry = entry;
    this.waits = waits;
    this.patience = patience;
    this.answers = answers;
    this.nanos = nanos;
    plain = new SharedRounds(this::byIndex, patience, answers);
    logged = new SharedRounds(this::byLog, patience, answers);
  }

  /** As {@link Replica#barrier}. */
  CompletableFuture<ReadPoint> ask() {
    return pass(plain);
  }

  /** As {@link Replica#loggedBarrier}. */
  CompletableFuture<ReadPoint> askLogged() {
    return pass(logged);
  }

  private CompletableFuture<ReadPoint> pass(SharedRounds rounds) {
    long deadlineNanos = nanos.getAsLong() + patience.toNanos();
    CompletableFuture<ReadPoint> asked =
        rounds.ask().thenCompose(point -> awaitApplied(point, deadlineNanos));
    CompletableFuture<ReadPoint> answer = new CompletableFuture<>();
    var unused =
        asked.whenCompleteAsync(
            (point, failure) -> {
              if (failure != null) {
                answer.completeExceptionally(asProposal(failure));
              } else {
                answer.complete(point);
              }
            },
            answers);
    return answer;
  }

  private ProposalException asProposal(Throwable failure) {
    Throwable cause = FutureFailure.cause(failure);
    // Whether its entry is in the log is all the same: a barrier changes nothing.
    if (cause instanceof ProposalException known
        && known.kind() != ProposalException.Kind.INDETERMINATE) {
      return known;
    }
    if (cause instanceof TimeoutException) {
      return new ProposalException(
          ProposalException.Kind.NO_LEADER,
          "no majority answered a read barrier within " + patience.toMillis() + " ms");
    }
    return new ProposalException(
        ProposalException.Kind.NO_LEADER, "the read barrier failed: " + cause, cause);
  }

  private CompletableFuture<ReadPoint> byIndex() {
    long sentNanos = nanos.getAsLong();
    return readIndex
        .get()
        .thenApply(Optional::of)
        .exceptionally(
            failure -> {
              LOG.debug("event=read-index-failed {}", failure.toString());
              return Optional.empty();
            })
        .thenCompose(
            reply ->
                reply.isPresent()
                    ? CompletableFuture.completedFuture(
                        confirmed(
                            reply.get().getCommittedIndex(),
                            reply.get().getClusterTimeMillis(),
                            sentNanos))
                    : byLog());
  }

  private CompletableFuture<ReadPoint> byLog() {
    long sentNanos = nanos.getAsLong();
    return entry
        .get()
        .thenApply(
            result -> confirmed(result.getRevision(), result.getClusterTimeMillis(), sentNanos));
  }

  private ReadPoint confirmed(long index, long clusterTimeMillis, long sentNanos) {
    return new ReadPoint(index, clusterTimeMillis, sentNanos, nanos.getAsLong());
  }

  private CompletableFuture<ReadPoint> awaitApplied(ReadPoint point, long deadlineNanos) {
    CompletableFuture<Void> applied = waits.await(point.revision());
    return applied
        .copy()
        .orTimeout(deadlineNanos - nanos.getAsLong(), TimeUnit.NANOSECONDS)
        .handle(
            (done, timeout) -> {
              if (timeout != null) {
                waits.forget(point.revision(), applied);
                throw new CompletionException(behind(point));
              }
              last.accumulateAndGet(point, Barriers::newer);
              return point;
            });
  }

  private ProposalException behind(ReadPoint point) {
    long entries = Math.max(1, point.revision() - waits.index());
    return new ProposalException(
        ProposalException.Kind.BEHIND,
        "this node is behind the cluster: after "
            + patience.toMillis()
            + " ms it still had "
            + entries
            + (entries == 1 ? " committed entry" : " committed entries")
            + " to apply; use another node until it has caught up");
  }

  /** Returns what the newest barrier that succeeded proved, of either kind; null if none did. */
  @Nullable ReadPoint last() {
    return last.get();
  }

  /** Returns the newest index that a majority confirmed, applied here or not; -1 if none. */
  long confirmedIndex() {
    ReadPoint newest = newer(plain.last(), logged.last());
    return newest == null ? -1 : newest.revision();
  }

  private static @Nullable ReadPoint newer(@Nullable ReadPoint one, @Nullable ReadPoint other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return one.sentNanos() - other.sentNanos() > 0 ? one : other;
  }
}
