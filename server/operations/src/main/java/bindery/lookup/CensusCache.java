package bindery.lookup;

import bindery.store.scan.BindingCensus;
import bindery.v1.LookupSummary;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the count of bindings by link and relay for callers that poll.
 *
 * <p>To protect the node, {@link #get} recounts at most every 30 s and for at most a twentieth of
 * the time. During a count, other callers get the previous result, or wait if there is none.
 */
final class CensusCache {
  private static final long TTL_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);
  private static final int TTL_TO_COST_RATIO = 20;
  // In a large store, the number in a warning about missing relay data can be about this old.
  private static final long STALE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

  private final LongSupplier nanoClock;
  private final ReentrantLock refreshLock = new ReentrantLock();
  private volatile @Nullable Entry last;

  /**
   * A census, with the description of the snapshot that was counted.
   *
   * @param scanNanos the duration of the scan, without the wait for other scans
   */
  record Count(BindingCensus census, LookupSummary summary, long scanNanos) {}

  private record Entry(Count count, long validUntilNanos) {
    boolean isValid(long now) {
      return now - validUntilNanos < 0;
    }
  }

  CensusCache(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Returns the cached count, or a new one if it has expired and no other caller is counting. */
  Count get(Supplier<Count> counter) {
    Entry cached = last;
    if (cached != null && (cached.isValid(nanoClock.getAsLong()) || refreshLock.isLocked())) {
      return cached.count();
    }
    refreshLock.lock();
    try {
      cached = last;
      return cached != null && cached.isValid(nanoClock.getAsLong())
          ? cached.count()
          : refresh(counter);
    } finally {
      refreshLock.unlock();
    }
  }

  /**
   * Like {@link #get}, but counts by itself instead of waiting for another caller's first count.
   */
  Count getWithoutWaiting(Supplier<Count> counter) {
    return last == null ? refresh(counter) : get(counter);
  }

  /** Returns the last count unless it expired more than an hour ago. Never counts or waits. */
  Optional<Count> peek() {
    return Optional.ofNullable(last)
        .filter(entry -> entry.isValid(nanoClock.getAsLong() - STALE_NANOS_MAX))
        .map(Entry::count);
  }

  /** Counts now, and caches the result. */
  Count refresh(Supplier<Count> counter) {
    Count fresh = counter.get();
    long now = nanoClock.getAsLong();
    last = new Entry(fresh, now + Math.max(TTL_NANOS_MIN, TTL_TO_COST_RATIO * fresh.scanNanos()));
    return fresh;
  }
}
