package bindery.query;

import bindery.base.FutureFailure;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a query may read the local store: after a read barrier or, without a quorum, as
 * far as the {@link ReadMode} allows stale reads.
 *
 * <p>Staleness is measured from when the last successful barrier was <i>sent</i>. The store has
 * everything acknowledged before then, so the snapshot is never older than that.
 *
 * <p>Once a barrier has found no quorum, a query that may be stale does not wait for another. A
 * barrier in the background notices when the quorum is back.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ReadGate {
  private static final Logger LOG = LoggerFactory.getLogger(ReadGate.class);

  private final ReadBarrier barrier;
  private final ReadMode mode;
  private final Supplier<StoreView> views;
  private final Executor readExecutor;
  private final LongSupplier nanoClock;
  private final LongSupplier wallClock;
  private final long startNanos;
  private final AtomicReference<@Nullable ReadPoint> lastReadPoint = new AtomicReference<>();
  private final LongAdder staleReads = new LongAdder();
  private final AtomicBoolean isProbing = new AtomicBoolean();
  private volatile @Nullable Throwable
      quorumFailure; // null unless the last barrier found no quorum

  /**
   * Creates the gate.
   *
   * @param views pins a store snapshot, which the gate closes
   * @param readExecutor runs store reads, which must not block the thread that completes a barrier
   * @param nanoClock the monotonic clock of {@link ReadPoint#sentNanos}
   * @param wallClock the wall clock, in milliseconds since 1970; used only under {@link
   *     ReadMode#UNLIMITED} after a restart
   */
  public ReadGate(
      ReadBarrier barrier,
      ReadMode mode,
      Supplier<StoreView> views,
      Executor readExecutor,
      LongSupplier nanoClock,
      LongSupplier wallClock) {
    this.barrier = barrier;
    this.mode = mode;
    this.views = views;
    this.readExecutor = readExecutor;
    this.nanoClock = nanoClock;
    this.wallClock = wallClock;
    startNanos = nanoClock.getAsLong();
  }

  /**
   * Requests permission to read. A snapshot pinned after the stage completes may be used for the
   * answer.
   *
   * @param isTimed whether the answer includes base-time; see {@link ReadBarrier#timedBarrier}
   * @return the read point, or a failure with {@link ReadRefusedException}
   */
  public CompletionStage<ReadPoint> pass(boolean isTimed) {
    return pass(isTimed, 1, new SharedBarrier());
  }

  /** Requests permission for this many queries, which arrived before {@code shared} was created. */
  CompletionStage<ReadPoint> pass(boolean isTimed, int queries, SharedBarrier shared) {
    Throwable knownFailure = quorumFailure;
    if (knownFailure != null && allowsStaleRead()) {
      probe();
      return CompletableFuture.completedStage(knownFailure)
          .thenCompose(failure -> withoutBarrier(failure, queries));
    }
    return shared
        .join(isTimed, nanoClock, () -> runBarrier(isTimed))
        .exceptionallyCompose(failure -> withoutBarrier(failure, queries));
  }

  private CompletionStage<ReadPoint> runBarrier(boolean isTimed) {
    CompletionStage<ReadPoint> result;
    try {
      result = isTimed ? barrier.timedBarrier() : barrier.barrier();
    } catch (RuntimeException e) {
      result = CompletableFuture.failedStage(e);
    }
    return result.whenComplete(
        (point, failure) -> {
          if (failure == null) {
            recordReadPoint(point);
          } else {
            recordFailure(failure);
          }
        });
  }

  /**
   * Sends a barrier if none has succeeded within {@code age}, so that the staleness stays known on
   * an idle node. Does nothing in linearizable mode.
   */
  public void refresh(Duration age) {
    ReadPoint latest = lastReadPoint.get();
    boolean isDue = latest == null || nanoClock.getAsLong() - latest.sentNanos() >= age.toNanos();
    if (mode.kind() != ReadMode.Kind.LINEARIZABLE && isDue) {
      probe();
    }
  }

  private void probe() {
    if (isProbing.compareAndSet(false, true)) {
      var unused = runBarrier(false).whenComplete((point, failure) -> isProbing.set(false));
    }
  }

  /** Returns true if a query would be answered from local data when its barrier fails. */
  public boolean allowsStaleRead() {
    ReadPoint latest = lastReadPoint.get();
    return switch (mode.kind()) {
      case LINEARIZABLE -> false;
      case BOUNDED ->
          latest != null
              && nanoClock.getAsLong() - latest.sentNanos() <= mode.maxStaleness().toNanos();
      case UNLIMITED -> true;
    };
  }

  // A node that only lags has a quorum, and waiting gives it a current answer.
  private void recordFailure(Throwable failure) {
    Throwable cause = FutureFailure.cause(failure);
    quorumFailure = cause instanceof ReadRefusedException ? null : cause;
  }

  private static String reason(Throwable cause) {
    return cause instanceof ReadRefusedException
        ? String.valueOf(cause.getMessage())
        : "this node cannot reach a quorum: " + cause.getMessage();
  }

  public long staleReads() {
    return staleReads.sum();
  }

  private void recordReadPoint(ReadPoint point) {
    quorumFailure = null;
    lastReadPoint.accumulateAndGet(
        point,
        (latest, candidate) ->
            latest == null || (candidate != null && candidate.sentNanos() - latest.sentNanos() > 0)
                ? candidate
                : latest);
  }

  private CompletionStage<ReadPoint> withoutBarrier(Throwable failure, int queries) {
    Throwable cause = FutureFailure.cause(failure);
    String reason = reason(cause);
    ReadPoint latest = lastReadPoint.get();
    return switch (mode.kind()) {
      case LINEARIZABLE -> throw new ReadRefusedException(reason, cause);
      case BOUNDED -> CompletableFuture.completedStage(bounded(latest, reason, cause, queries));
      case UNLIMITED -> unlimited(latest, reason, queries);
    };
  }

  private ReadPoint bounded(
      @Nullable ReadPoint latest, String reason, Throwable cause, int queries) {
    if (latest == null) {
      throw new ReadRefusedException(
          reason
              + "; the age of its local data is unknown, because it has had no quorum since it"
              + " started",
          cause);
    }
    long age = nanoClock.getAsLong() - latest.sentNanos();
    if (age > mode.maxStaleness().toNanos()) {
      throw new ReadRefusedException(
          "%s; its local data is %s s old (limit %s s)"
              .formatted(
                  reason, Duration.ofNanos(age).toSeconds(), mode.maxStaleness().toSeconds()),
          cause);
    }
    staleReads.add(queries);
    logStaleRead(Duration.ofNanos(age).toMillis() + " ms", reason);
    return latest;
  }

  private CompletionStage<ReadPoint> unlimited(
      @Nullable ReadPoint latest, String reason, int queries) {
    staleReads.add(queries);
    if (latest != null) {
      long age = nanoClock.getAsLong() - latest.sentNanos();
      logStaleRead(Duration.ofNanos(age).toMillis() + " ms", reason);
      return CompletableFuture.completedStage(latest);
    }
    return CompletableFuture.supplyAsync(() -> readPointOfUnknownAge(reason), readExecutor);
  }

  private ReadPoint readPointOfUnknownAge(String reason) {
    try (StoreView view = views.get()) {
      logStaleRead("unknown", reason);
      // Only the time before the start is in doubt. Leases must age while this node runs.
      long uptimeMillis = Duration.ofNanos(nanoClock.getAsLong() - startNanos).toMillis();
      return new ReadPoint(view.revision(), wallClock.getAsLong() - uptimeMillis, startNanos);
    }
  }

  private void logStaleRead(String age, String reason) {

    LOG.warn(
        "event=stale_read age=\"{}\" count={} reason=\"{}\" answering a query without a"
            + " quorum from local data of this age, as leasequery.reads allows, so recent"
            + " changes may be missing (count is the total since startup); run bindery health",
        age,
        staleReads.sum(),
        reason);
  }
}
