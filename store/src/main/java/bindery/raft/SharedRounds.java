package bindery.raft;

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
 * Rounds of read barriers of one kind, at most one in flight: whoever comes meanwhile shares the
 * next one, since the one in flight may have been sent before something was acknowledged that the
 * newcomer must see.
 *
 * <p>Callers are completed in the order of their calls. Waiting costs no thread. Any thread.
 */
final class SharedRounds {
  private final Supplier<CompletableFuture<ReadPoint>> round;
  private final Duration patience;
  private final Executor answers;

  @GuardedBy("this") private List<CompletableFuture<ReadPoint>> next = new ArrayList<>();

  @GuardedBy("this") private boolean inFlight;

  private volatile @Nullable ReadPoint last;

  /**
   * Of a replica.
   *
   * @param round sends one; given up after {@code patience}, when all who share it have
   * @param patience how long whoever asks waits at most, in the one before and in its own
   * @param answers runs whoever waits
   */
  SharedRounds(Supplier<CompletableFuture<ReadPoint>> round, Duration patience, Executor answers) {
    this.round = round;
    this.patience = patience;
    this.answers = answers;
  }

  /** Returns the result of the next round; fails with that round's error, or a timeout. */
  CompletableFuture<ReadPoint> ask() {
    // One future each: a shared one would run its dependents newest first.
    CompletableFuture<ReadPoint> own = new CompletableFuture<>();
    synchronized (this) {
      next.add(own);
    }
    sendNext();
    return own.orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void sendNext() {
    List<CompletableFuture<ReadPoint>> shared;
    synchronized (this) {
      if (inFlight || next.isEmpty()) {
        return;
      }
      shared = next;
      next = new ArrayList<>();
      inFlight = true;
    }
    var unused =
        begin()
            .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
            .whenCompleteAsync((point, failure) -> ended(shared, point, failure), answers);
  }

  private CompletableFuture<ReadPoint> begin() {
    try {
      return round.get();
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedFuture(e); // else no further round would be sent
    }
  }

  private void ended(
      List<CompletableFuture<ReadPoint>> shared,
      @Nullable ReadPoint point,
      @Nullable Throwable failure) {
    synchronized (this) {
      inFlight = false;
      last = point == null ? last : point;
    }
    if (failure != null) {
      shared.forEach(caller -> caller.completeExceptionally(failure));
    } else {
      shared.forEach(caller -> caller.complete(point));
    }
    sendNext();
  }

  /** What the last round that succeeded proved; null if none did yet. */
  @Nullable ReadPoint last() {
    return last;
  }
}
