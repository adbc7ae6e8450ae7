package bindery.raft.propose;

import bindery.store.ReadPoint;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coalesces concurrent read barriers into rounds, with at most one round in flight. A caller always
 * joins the next round, because the one in flight may predate a write that the caller must see.
 *
 * <p>Callers complete in call order, and waiting uses no thread. Thread-safe.
 */
final class ReadBarrierBatcher {
  private final Supplier<CompletableFuture<ReadPoint>> round;
  private final Duration timeout;
  private final Executor callbackExecutor;

  @GuardedBy("this") private List<CompletableFuture<ReadPoint>> next = new ArrayList<>();

  @GuardedBy("this") private boolean inFlight;

  private volatile @Nullable ReadPoint last;

  /**
   * Creates a batcher.
   *
   * @param round starts one round, which is abandoned after {@code timeout}
   * @param timeout a caller's longest wait, for the previous round and its own together
   * @param callbackExecutor runs the callers' callbacks
   */
  ReadBarrierBatcher(
      Supplier<CompletableFuture<ReadPoint>> round, Duration timeout, Executor callbackExecutor) {
    this.round = round;
    this.timeout = timeout;
    this.callbackExecutor = callbackExecutor;
  }

  /** Returns the result of the next round; fails with that round's error, or a timeout. */
  CompletableFuture<ReadPoint> join() {
    // One future each: a shared one would run its dependents newest first.
    CompletableFuture<ReadPoint> result = new CompletableFuture<>();
    synchronized (this) {
      next.add(result);
    }
    sendNext();
    return result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void sendNext() {
    List<CompletableFuture<ReadPoint>> callers;
    synchronized (this) {
      if (inFlight || next.isEmpty()) {
        return;
      }
      callers = next;
      next = new ArrayList<>();
      inFlight = true;
    }
    var unused =
        startRound()
            .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
            .whenCompleteAsync(
                (point, failure) -> onRoundCompleted(callers, point, failure), callbackExecutor);
  }

  private CompletableFuture<ReadPoint> startRound() {
    try {
      return round.get();
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e); // else no further round would be sent
    }
  }

  private void onRoundCompleted(
      List<CompletableFuture<ReadPoint>> callers,
      @Nullable ReadPoint point,
      @Nullable Throwable failure) {
    synchronized (this) {
      inFlight = false;
      last = point == null ? last : point;
    }
    if (failure != null) {
      callers.forEach(caller -> caller.completeExceptionally(failure));
    } else {
      callers.forEach(caller -> caller.complete(point));
    }
    sendNext();
  }

  @Nullable ReadPoint last() {
    return last;
  }
}
