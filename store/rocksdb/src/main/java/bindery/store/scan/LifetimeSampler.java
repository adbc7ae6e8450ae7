package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Estimates the shortest valid lifetime that is common among each source's leases. It ignores the
 * shortest {@value #OUTLIERS_MAX} leases of a sample, but at most a fifth of them.
 *
 * <p>It reads a {@link BindingSample}.
 */
public final class LifetimeSampler {

  private static final int OUTLIERS_MAX = 10;
  private static final int OUTLIERS_DIVISOR = 5;

  private LifetimeSampler() {}

  /**
   * Returns that lifetime by source id. Infinite leases need no renewal, and do not count. A source
   * without a lease in the sample has no entry.
   *
   * @param liveAt only leases that are live at this time count, in seconds since 2000 by the
   *     servers' clocks
   */
  public static Map<Integer, Duration> shortestCommonBySource(PinnedSnapshot pinned, long liveAt) {
    Map<Integer, List<Long>> lifetimes = new HashMap<>();
    List<LeaseRecord> sample = new ArrayList<>();
    BindingSample.forEach(
        pinned,
        BindingSample.allLinks(pinned),
        BindingSample.BINDINGS_MAX,
        binding -> sample.addAll(binding.leases().values()));
    for (LeaseRecord lease : sample) {
      if (lease.isLive(liveAt) && lease.validEnd() != Long.MAX_VALUE) {
        for (LeaseSource each : lease.sources()) {
          lifetimes
              .computeIfAbsent(each.id(), source -> new ArrayList<>())
              .add(lease.validEnd() - lease.granted());
        }
      }
    }
    Map<Integer, Duration> shortest = new HashMap<>();
    lifetimes.forEach(
        (source, seconds) -> {
          Collections.sort(seconds);
          int outliers = Math.min(OUTLIERS_MAX, seconds.size() / OUTLIERS_DIVISOR);
          shortest.put(source, Duration.ofSeconds(seconds.get(outliers)));
        });
    return shortest;
  }
}
