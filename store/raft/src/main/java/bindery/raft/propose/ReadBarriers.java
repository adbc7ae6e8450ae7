package bindery.raft.propose;

import bindery.base.FutureFailure;
import bindery.log.v1.Barrier;
import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.peer.v1.ReadIndexReply;
import bindery.raft.model.CommandLevel;
import bindery.raft.model.ProposalException;
import bindery.raft.ratis.AppliedIndexWaiters;
import bindery.store.ReadPoint;
import bindery.util.NetworkErrors;
import bindery.util.Plural;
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
 * Runs read barriers, which make reads linearizable by waiting until this node has applied
 * everything committed before the call. Concurrent callers share a round. Thread-safe.
 *
 * <p>A plain barrier requests the {@link ReadIndex}: one round trip and no write. If that fails, it
 * falls back to a logged barrier.
 *
 * <p>A logged barrier commits an empty entry. Its cluster time is thus in the log, and no later
 * entry has an earlier time, even under another leader.
 *
 * <p>A round ends when a majority has confirmed the index. The next round does not wait until this
 * node has applied it, or a query at a busy node would wait for the backlog twice.
 */
public final class ReadBarriers {
  private static final Logger LOG = LoggerFactory.getLogger(ReadBarriers.class);
  private static final Command BARRIER =
      Command.newBuilder()
          .setLevel(CommandLevel.ANY)
          .setBarrier(Barrier.getDefaultInstance())
          .build();

  private final Supplier<CompletableFuture<ReadIndexReply>> readIndex;
  private final Supplier<CompletableFuture<Result>> commitEmptyEntry;
  private final AppliedIndexWaiters waiters;
  private final Duration timeout;
  private final Executor callbackExecutor;
  private final LongSupplier nanoTime;
  private final ReadBarrierBatcher plain;
  private final ReadBarrierBatcher logged;
  private final AtomicReference<@Nullable ReadPoint> last = new AtomicReference<>();

  public ReadBarriers(
      ProposalDispatcher proposals,
      ReadIndex readIndex,
      AppliedIndexWaiters waiters,
      Duration timeout,
      Executor callbackExecutor) {
    this(
        readIndex::request,
        () -> proposals.proposeInternal(BARRIER, timeout),
        waiters,
        timeout,
        callbackExecutor,
        System::nanoTime);
  }

  ReadBarriers(
      Supplier<CompletableFuture<ReadIndexReply>> readIndex,
      Supplier<CompletableFuture<Result>> commitEmptyEntry,
      AppliedIndexWaiters waiters,
      Duration timeout,
      Executor callbackExecutor,
      LongSupplier nanoTime) {
    this.readIndex = readIndex;
    this.commitEmptyEntry = commitEmptyEntry;
    this.waiters = waiters;
    this.timeout = timeout;
    this.callbackExecutor = callbackExecutor;
    this.nanoTime = nanoTime;
    plain = new ReadBarrierBatcher(this::readIndexRound, timeout, callbackExecutor);
    logged = new ReadBarrierBatcher(this::loggedRound, timeout, callbackExecutor);
  }

  public CompletableFuture<ReadPoint> barrier() {
    return run(plain, callbackExecutor);
  }

  /** Like {@link #barrier}, but may complete on a network thread, which saves a handoff. */
  public CompletableFuture<ReadPoint> directBarrier() {
    return run(plain, Runnable::run);
  }

  public CompletableFuture<ReadPoint> loggedBarrier() {
    return run(logged, callbackExecutor);
  }

  private CompletableFuture<ReadPoint> run(ReadBarrierBatcher batcher, Executor completer) {
    long deadlineNanos = nanoTime.getAsLong() + timeout.toNanos();
    CompletableFuture<ReadPoint> applied =
        batcher.join().thenCompose(point -> awaitApplied(point, deadlineNanos));
    CompletableFuture<ReadPoint> result = new CompletableFuture<>();
    var unused =
        applied.whenCompleteAsync(
            (point, failure) -> {
              if (failure != null) {
                result.completeExceptionally(toProposalException(failure));
              } else {
                result.complete(point);
              }
            },
            completer);
    return result;
  }

  private ProposalException toProposalException(Throwable failure) {
    Throwable cause = FutureFailure.cause(failure);
    // A barrier changes nothing, so it does not matter whether its entry was logged.
    if (cause instanceof ProposalException proposalFailure
        && proposalFailure.kind() != ProposalException.Kind.INDETERMINATE) {
      return proposalFailure;
    }
    if (cause instanceof TimeoutException) {
      return new ProposalException(
          ProposalException.Kind.NO_LEADER,
          "no quorum: a majority of the members did not confirm within "
              + timeout.toMillis()
              + " ms that this node's data is current (read barrier)");
    }
    return new ProposalException(
        ProposalException.Kind.NO_LEADER,
        "cannot confirm that this node's data is current (read barrier): "
            + NetworkErrors.describe(cause),
        cause);
  }

  private CompletableFuture<ReadPoint> readIndexRound() {
    long sentNanos = nanoTime.getAsLong();
    return readIndex
        .get()
        .thenApply(Optional::of)
        .exceptionally(
            failure -> {
              LOG.debug(
                  "event=read-index-failed cannot get the leader's commit index to confirm"
                      + " that this node's data is current: {}",
                  failure.toString());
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
                    : loggedRound());
  }

  private CompletableFuture<ReadPoint> loggedRound() {
    long sentNanos = nanoTime.getAsLong();
    return commitEmptyEntry
        .get()
        .thenApply(
            result -> confirmed(result.getRevision(), result.getClusterTimeMillis(), sentNanos));
  }

  private ReadPoint confirmed(long index, long clusterTimeMillis, long sentNanos) {
    return new ReadPoint(index, clusterTimeMillis, sentNanos, nanoTime.getAsLong());
  }

  private CompletableFuture<ReadPoint> awaitApplied(ReadPoint point, long deadlineNanos) {
    CompletableFuture<Void> applied = waiters.await(point.revision());
    if (applied.isDone()) {
      last.accumulateAndGet(point, ReadBarriers::newer);
      return CompletableFuture.completedFuture(point);
    }
    // The callers' callbacks must not delay the apply thread.
    return applied
        .copy()
        .orTimeout(deadlineNanos - nanoTime.getAsLong(), TimeUnit.NANOSECONDS)
        .handleAsync(
            (done, failure) -> {
              if (failure != null) {
                waiters.remove(point.revision(), applied);
                throw new CompletionException(behindException(point));
              }
              last.accumulateAndGet(point, ReadBarriers::newer);
              return point;
            },
            callbackExecutor);
  }

  private ProposalException behindException(ReadPoint point) {
    long entries = Math.max(1, point.revision() - waiters.appliedIndex());
    return new ProposalException(
        ProposalException.Kind.BEHIND,
        String.format(
            "this node is behind the cluster: after %s ms it still had %s to apply; use another"
                + " node until it has caught up",
            timeout.toMillis(), Plural.of(entries, "committed entry", "committed entries")));
  }

  /** Returns the result of the newest successful barrier of either kind, or null. */
  public @Nullable ReadPoint lastReadPoint() {
    return last.get();
  }

  /** Returns the newest index that a majority confirmed, applied here or not; -1 if none. */
  public long confirmedIndex() {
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
