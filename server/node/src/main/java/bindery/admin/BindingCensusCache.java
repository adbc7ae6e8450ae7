package bindery.admin;

import bindery.store.StoreView;
import bindery.store.scan.BindingCensus;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts bindings by link and relay on demand and caches the result. To protect the node, it
 * recounts at most every 30 s and for at most a twentieth of the time. A count blocks while it
 * reads up to {@value #ROWS_MAX} keys twice; other callers meanwhile get the previous result, or
 * wait if there is none.
 */
final class BindingCensusCache {
  static final long ROWS_MAX = 20_000_000;

  private static final long TTL_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);
  private static final int TTL_TO_COST_RATIO = 20;

  private final Supplier<StoreView> views;
  private final LongSupplier nanoClock;
  private final ReentrantLock refreshLock = new ReentrantLock();
  private volatile @Nullable CachedCensus last;

  private record CachedCensus(BindingCensus census, long validUntilNanos) {
    boolean isValid(long now) {
      return now - validUntilNanos < 0;
    }
  }

  BindingCensusCache(Supplier<StoreView> views) {
    this(views, System::nanoTime);
  }

  BindingCensusCache(Supplier<StoreView> views, LongSupplier nanoClock) {
    this.views = views;
    this.nanoClock = nanoClock;
  }

  /** Returns the cached census, or a new one if it has expired and no other thread is counting. */
  BindingCensus census() {
    CachedCensus cached = last;
    if (cached != null && (cached.isValid(nanoClock.getAsLong()) || refreshLock.isLocked())) {
      return cached.census();
    }
    refreshLock.lock();
    try {
      cached = last;
      return cached != null && cached.isValid(nanoClock.getAsLong()) ? cached.census() : refresh();
    } finally {
      refreshLock.unlock();
    }
  }

  private BindingCensus refresh() {
    long start = nanoClock.getAsLong();
    BindingCensus fresh;
    try (StoreView view = views.get()) {
      fresh = view.census(ROWS_MAX);
    }
    long now = nanoClock.getAsLong();
    last =
        new CachedCensus(fresh, now + Math.max(TTL_NANOS_MIN, TTL_TO_COST_RATIO * (now - start)));
    return fresh;
  }
}
