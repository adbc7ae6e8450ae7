package bindery.query;

import bindery.store.ReadPoint;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets queries share a read barrier even if they are admitted one batch after another.
 *
 * <p><b>Use it only for queries that had reached this host when it was created.</b> Its barrier
 * starts later, and so covers every update that was acknowledged before any of them was sent.
 *
 * <p>Queries for base-time share a separate barrier, so that the others never wait for the log. Not
 * thread-safe.
 */
public final class SharedBarrier {
  /** How long a result is reused. This keeps the base-time of a slow requestor's answers recent. */
  static final Duration RESULT_AGE_MAX = Duration.ofSeconds(2);

  private @Nullable Attempt plain;
  private @Nullable Attempt timed;

  /** Returns the result of the running or recent barrier of this kind, or else starts one. */
  CompletionStage<ReadPoint> join(
      boolean isTimed, LongSupplier nanoClock, Supplier<CompletionStage<ReadPoint>> start) {
    Attempt attempt = isTimed ? timed : plain;
    if (attempt == null || attempt.hasExpired(nanoClock.getAsLong())) {
      attempt = new Attempt(start.get(), nanoClock);
      if (isTimed) {
        timed = attempt;
      } else {
        plain = attempt;
      }
    }
    return attempt.result;
  }

  private static final class Attempt {
    private final CompletionStage<ReadPoint> result;
    private volatile @Nullable Long completedNanos;

    Attempt(CompletionStage<ReadPoint> barrier, LongSupplier nanoClock) {
      result = barrier.whenComplete((point, failure) -> completedNanos = nanoClock.getAsLong());
    }

    boolean hasExpired(long nowNanos) {
      Long completed = completedNanos;
      return completed != null && nowNanos - completed > RESULT_AGE_MAX.toNanos();
    }
  }
}
