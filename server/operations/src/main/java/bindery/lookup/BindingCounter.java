package bindery.lookup;

import bindery.base.BackgroundRunner;
import bindery.store.StoreView;
import bindery.store.model.StoreDamagedException;
import bindery.store.scan.BindingCensus;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bindings for lookups and the console, which share one {@link CensusCache}.
 *
 * <p>A count scans the whole store. The methods differ in how old a count they accept, and throw
 * {@link LookupException} if they get none. Callers must hold no scan permit. Thread-safe.
 */
final class BindingCounter implements AutoCloseable {
  // Up to this size, a count is so short that it need not queue behind other scans.
  private static final long SMALL_STORE_BINDINGS = 20_000;

  // Otherwise a program that keeps searching would keep the node scanning a damaged store.
  private static final Duration RETRY_DELAY = Duration.ofMinutes(5);

  private final LookupContext context;
  private final Semaphore scans;
  private final Supplier<ScanPacer> localPacers;
  private final CensusCache cache = new CensusCache(System::nanoTime);
  private final BackgroundRunner background = new BackgroundRunner("lookup-count");
  private @Nullable Future<?> backgroundCount; // guarded by this
  private volatile @Nullable String backgroundFailure;

  /** Creates a counter. {@code localPacers} paces the counts that belong to no lookup. */
  BindingCounter(LookupContext context, Semaphore scans, Supplier<ScanPacer> localPacers) {
    this.context = context;
    this.scans = scans;
    this.localPacers = localPacers;
  }

  /**
   * Counts now. {@code onCounted} runs before the next count can start, so it may wait for memory
   * without letting counts pile up.
   */
  CensusCache.Count fresh(ScanPacer pacer, Consumer<CensusCache.Count> onCounted) {
    return pacer.withPermit(
        scans,
        /* isScan= */ true,
        () -> {
          CensusCache.Count count = cache.refresh(() -> count(pacer));
          onCounted.accept(count);
          return count;
        });
  }

  /** Counts only if the cached count has expired. */
  CensusCache.Count cached(ScanPacer pacer) {
    return cache.get(() -> countWithPermit(pacer));
  }

  /** Like {@link #cached}, but needs neither a quorum nor a permit. */
  CensusCache.Count local() {
    ScanPacer pacer = localPacers.get();
    return cache.get(
        () -> {
          try (LookupSnapshot snapshot = LookupSnapshot.openLocal(context)) {
            return count(snapshot, pacer);
          }
        });
  }

  /** Returns a count for a search that may scan. It is current if the store is small. */
  CensusCache.Count recent(ScanPacer pacer) {
    return isSmall()
        ? cache.refresh(() -> count(pacer))
        : cache.getWithoutWaiting(() -> countWithPermit(pacer));
  }

  /**
   * Returns a count for a search that reads only indexes. Its caller expects a quick reply, so this
   * waits neither for a permit nor for the count of a large store.
   */
  CensusCache.Count quick(ScanPacer pacer) {
    if (isSmall()) {
      return cache.getWithoutWaiting(() -> count(pacer));
    }
    countInBackground();
    String reason =
        Objects.requireNonNullElse(
            backgroundFailure, "the count has not finished; search again soon");
    return cache.peek().orElseThrow(() -> new LookupException(LookupException.Kind.BUSY, reason));
  }

  private boolean isSmall() {
    try (StoreView view = context.views().get()) {
      return view.bindingsEstimate() <= SMALL_STORE_BINDINGS;
    }
  }

  private synchronized void countInBackground() {
    if (!background.isClosed() && (backgroundCount == null || backgroundCount.isDone())) {
      Duration delay = backgroundFailure == null ? Duration.ZERO : RETRY_DELAY;
      backgroundCount = background.schedule("binding-count", delay, this::tryToCount);
    }
  }

  private void tryToCount() {
    try {
      var unused = local();
      backgroundFailure = null;
    } catch (LookupException | StoreDamagedException e) {
      backgroundFailure = e.getMessage();
    }
  }

  private CensusCache.Count countWithPermit(ScanPacer pacer) {
    return pacer.withPermit(scans, /* isScan= */ true, () -> count(pacer));
  }

  private CensusCache.Count count(ScanPacer pacer) {
    try (LookupSnapshot snapshot = LookupSnapshot.open(context)) {
      return count(snapshot, pacer);
    }
  }

  private static CensusCache.Count count(LookupSnapshot snapshot, ScanPacer pacer) {
    StoreView view = snapshot.view();
    pacer.expectRows(view.bindingsEstimate() * (view.hasCarriedRelayIds() ? 2 : 1));
    long start = System.nanoTime();
    BindingCensus census =
        view.search(pacer::onRow).census(view.revision(), snapshot.now(), Long.MAX_VALUE);
    return new CensusCache.Count(
        census,
        snapshot.summary().addAllWarnings(snapshot.warnings()).build(),
        System.nanoTime() - start);
  }

  /** Interrupts a background count, without waiting for it. */
  @Override
  public synchronized void close() {
    background.close();
  }
}
