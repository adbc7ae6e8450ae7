package bindery.admin;

import bindery.store.StoreView;
import bindery.store.scan.BindingCensus;

/**
 * Counts the bindings in a store: exactly if there are few, otherwise by RocksDB's estimate. The
 * estimate counts each renewal that is not yet compacted as another binding.
 */
final class BindingCounter {
  /** The limit for an exact count, which takes some tens of milliseconds. */
  static final long EXACT_COUNT_MAX = 50_000;

  private BindingCounter() {}

  static long count(StoreView view) {
    return count(view, EXACT_COUNT_MAX);
  }

  static long count(StoreView view, long exactCountMax) {
    // Skip counting if the estimate is far above the limit.
    long estimate = view.bindingsEstimate();
    if (estimate > 4 * exactCountMax) {
      return estimate;
    }
    BindingCensus census = view.census(exactCountMax);
    return census.isPartial() ? Math.max(estimate, census.bindings()) : census.bindings();
  }
}
