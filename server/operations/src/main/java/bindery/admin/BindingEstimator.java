package bindery.admin;

import bindery.store.StoreView;

/**
 * Counts the bindings in a store: exactly if there are few, otherwise by RocksDB's estimate. The
 * estimate counts each renewal that is not yet compacted as another binding.
 */
public final class BindingEstimator {
  /** The limit for an exact count, which takes some tens of milliseconds. */
  static final long EXACT_COUNT_MAX = 50_000;

  private BindingEstimator() {}

  public static long count(StoreView view) {
    return count(view, EXACT_COUNT_MAX);
  }

  static long count(StoreView view, long exactCountMax) {
    // Skip counting if the estimate is far above the limit.
    long estimate = view.bindingsEstimate();
    if (estimate > 4 * exactCountMax) {
      return estimate;
    }
    long counted = view.search(() -> {}).count(exactCountMax);
    return counted < exactCountMax ? counted : Math.max(estimate, counted);
  }
}
