package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.row.BindingRecord;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseSource;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Estimates the shortest valid lifetime that is common among each source's leases. It ignores the
 * shortest {@value #OUTLIERS_MAX} leases of a sample, but at most a fifth of them.
 *
 * <p>It reads a {@link BindingSample} of every link, because one small site can have shorter leases
 * than all others. The time therefore grows with the number of links.
 */
public final class LifetimeSampler {

  private static final int OUTLIERS_MAX = 10;
  private static final int OUTLIERS_DIVISOR = 5;

  // Enough for the leases of one link to be more than outliers, even if some have expired.
  private static final int LINK_BINDINGS_MIN = 2 * OUTLIERS_MAX;

  /** Counts the sampled leases of one source, and keeps the shortest lifetimes in seconds. */
  private static final class Shortest {
    private final PriorityQueue<Long> longestFirst = new PriorityQueue<>(Comparator.reverseOrder());
    private long count;

    void add(long seconds) {
      count++;
      longestFirst.add(seconds);
      if (longestFirst.size() > OUTLIERS_MAX + 1) {
        longestFirst.remove();
      }
    }

    Duration withoutOutliers() {
      long outliers = Math.min(OUTLIERS_MAX, count / OUTLIERS_DIVISOR);
      return Duration.ofSeconds(
          longestFirst.stream().sorted().skip(outliers).findFirst().orElseThrow());
    }
  }

  private LifetimeSampler() {}

  /**
   * Returns that lifetime by source id. Infinite leases need no renewal, and do not count. A source
   * without a lease in the sample has no entry.
   *
   * @param liveAt only leases that are live at this time count, in seconds since 2000 by the
   *     servers' clocks
   */
  public static Map<Integer, Duration> shortestCommonBySource(PinnedSnapshot pinned, long liveAt) {
    Map<Integer, Shortest> bySource = new HashMap<>();
    List<Integer> links = BindingSample.allLinks(pinned);
    int perLink = Math.max(LINK_BINDINGS_MIN, BindingSample.BINDINGS_MAX / links.size());
    for (int link : links) {
      BindingSample.forEachOnLink(pinned, link, perLink, binding -> add(binding, liveAt, bySource));
    }
    Map<Integer, Duration> lifetimes = new HashMap<>();
    bySource.forEach((source, shortest) -> lifetimes.put(source, shortest.withoutOutliers()));
    return lifetimes;
  }

  private static void add(BindingRecord binding, long liveAt, Map<Integer, Shortest> bySource) {
    for (LeaseRecord lease : binding.leases().values()) {
      if (lease.isLive(liveAt) && lease.validEnd() != Long.MAX_VALUE) {
        for (LeaseSource source : lease.sources()) {
          bySource
              .computeIfAbsent(source.id(), id -> new Shortest())
              .add(lease.validEnd() - lease.granted());
        }
      }
    }
  }
}
