package bindery.store.scan;

import bindery.model.Duid;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the bindings by link and by relay-ID at one revision.
 *
 * @param isPartial true if counting stopped at the limit on rows, links or relays
 * @param byLink by link id; 0 for bindings without a link
 * @param byRelay by the relay-ID of the newest relayed exchange; omits bindings without one
 */
public record BindingCensus(
    long revision,
    long bindings,
    boolean isPartial,
    Map<Integer, Long> byLink,
    Map<Duid, Long> byRelay) {
  public static final int GROUPS_MAX = 10_000;

  public BindingCensus {
    byLink = Map.copyOf(byLink);
    byRelay = Map.copyOf(byRelay);
  }

  /**
   * Counts the bindings. Blocks while it reads up to {@code rowsMax} keys, twice.
   *
   * @param pinned held by the caller during the call
   */
  public static BindingCensus take(PinnedSnapshot pinned, long revision, long rowsMax) {
    Map<Integer, Long> byLink = new HashMap<>();
    Map<Duid, Long> byRelay = new HashMap<>();
    long bindings = 0;
    boolean isPartial = false;
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.BINDING)) {
      while (!isPartial && scan.next()) {
        isPartial = !increment(byLink, BindingKey.parse(scan.copyKey(), 0).link());
        isPartial |= ++bindings >= rowsMax;
      }
    }
    long relayed = 0;
    boolean isRelayPartial = false;
    try (RangeScan scan = RangeScan.scanAll(pinned, ColumnFamily.RELAY)) {
      while (!isRelayPartial && scan.next()) {
        isRelayPartial = !increment(byRelay, Keys.parseRelay(scan.copyKey()).relay());
        isRelayPartial |= ++relayed >= rowsMax;
      }
    }
    return new BindingCensus(revision, bindings, isPartial || isRelayPartial, byLink, byRelay);
  }

  /** Returns false if the key is new and the map is full. */
  private static <K> boolean increment(Map<K, Long> counts, K key) {
    if (!counts.containsKey(key) && counts.size() >= GROUPS_MAX) {
      return false;
    }
    counts.merge(key, 1L, Long::sum);
    return true;
  }
}
