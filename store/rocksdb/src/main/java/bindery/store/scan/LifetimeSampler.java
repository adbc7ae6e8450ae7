package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.KeyRange;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Estimates the shortest valid lifetime that is common among each source's leases. It ignores the
 * shortest {@value #OUTLIERS_MAX} leases of a sample, but at most a fifth of them.
 *
 * <p>The sample has at most {@value #BINDINGS_MAX} bindings from at most {@value #LINKS_MAX} links,
 * so its cost does not depend on the number of leases. Equal stores give equal results.
 */
public final class LifetimeSampler {
  private static final int BINDINGS_MAX = 10_000;
  private static final int LINKS_MAX = 200;
  private static final int OUTLIERS_MAX = 10;
  private static final int OUTLIERS_DIVISOR = 5;
  private static final int UNKNOWN_LINK = 0;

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
    List<Integer> links = chooseLinks(pinned);
    for (int link : links) {
      for (LeaseRecord lease : readLeases(pinned, link, BINDINGS_MAX / links.size())) {
        if (lease.isLive(liveAt) && lease.validEnd() != Long.MAX_VALUE) {
          for (LeaseSource each : lease.sources()) {
            lifetimes
                .computeIfAbsent(each.id(), source -> new ArrayList<>())
                .add(lease.validEnd() - lease.granted());
          }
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

  // Lifetimes are configured by subnet, so the sample is spread evenly over the links.
  private static List<Integer> chooseLinks(PinnedSnapshot pinned) {
    List<Integer> all = new ArrayList<>(List.of(UNKNOWN_LINK));
    pinned.reader().topology().links().forEach(link -> all.add(link.getId()));
    int count = Math.min(all.size(), LINKS_MAX);
    return IntStream.range(0, count).mapToObj(i -> all.get(i * all.size() / count)).toList();
  }

  private static List<LeaseRecord> readLeases(PinnedSnapshot pinned, int link, int bindingsMax) {
    List<LeaseRecord> leases = new ArrayList<>();
    List<KeyRange> range = KeyRange.of(new byte[0], List.of(link));
    try (RangeScan scan = new RangeScan(pinned, ColumnFamily.BINDING, true, 0, range)) {
      for (int count = 0; count < bindingsMax && scan.next(); count++) {
        BindingKey key = BindingKey.parse(scan.copyKey(), 0);
        leases.addAll(BindingCodec.decode(key, scan.copyValue()).leases().values());
      }
    }
    return leases;
  }
}
