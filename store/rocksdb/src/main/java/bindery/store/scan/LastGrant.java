package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.row.AnswerClocks;
import bindery.store.row.LeaseRecord;
import bindery.store.row.LeaseSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Describes a client's newest grant or renewal. Both times are cluster time, in seconds since 2000.
 *
 * @param validEnd {@link Long#MAX_VALUE} for an infinite lease
 */
public record LastGrant(long granted, long validEnd) {
  /**
   * Returns one for each binding of a {@link BindingSample}, by source id. A client counts only for
   * the sources of its newest lease, because it may have moved to another server.
   */
  public static Map<Integer, List<LastGrant>> sampleBySource(
      PinnedSnapshot pinned, AnswerClocks clocks) {
    Map<Integer, List<LastGrant>> bySource = new HashMap<>();
    BindingSample.forEach(
        pinned,
        stored -> {
          LeaseRecord newest =
              Collections.max(
                  clocks.toClusterTime(stored).leases().values(),
                  Comparator.comparingLong(LeaseRecord::granted));
          for (LeaseSource source : newest.sources()) {
            bySource
                .computeIfAbsent(source.id(), unused -> new ArrayList<>())
                .add(new LastGrant(newest.granted(), newest.validEnd()));
          }
        });
    return bySource;
  }
}
