package bindery.store.tool;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.store.row.SearchIndexKeys;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Checks for a verification whether an index without values has a row. */
final class IndexLookup {
  private final PinnedSnapshot pinned;
  private final Map<ColumnFamily, KeyChecksum> assumed = new EnumMap<>(ColumnFamily.class);

  private IndexLookup(PinnedSnapshot pinned) {
    this.pinned = pinned;
  }

  /** Reads each row, which is slow in a large store. */
  static IndexLookup exact(PinnedSnapshot pinned) {
    return new IndexLookup(pinned);
  }

  /** Assumes that each row exists. The caller must then check {@link #wasRight}. */
  static IndexLookup optimistic(PinnedSnapshot pinned) {
    IndexLookup lookup = new IndexLookup(pinned);
    for (ColumnFamily family :
        List.of(ColumnFamily.CLIENT, ColumnFamily.REMOTE, ColumnFamily.EXPIRY)) {
      lookup.assumed.put(family, new KeyChecksum(family, List.of(KeyRange.ALL)));
    }
    List<KeyRange> inHistory =
        Stream.concat(HistoryKeys.INDEXES.stream(), SearchIndexKeys.RANGES.stream()).toList();
    lookup.assumed.put(ColumnFamily.HISTORY, new KeyChecksum(ColumnFamily.HISTORY, inHistory));
    return lookup;
  }

  boolean isExact() {
    return assumed.isEmpty();
  }

  boolean has(ColumnFamily family, byte[] key) {
    KeyChecksum checksum = assumed.get(family);
    if (checksum == null) {
      return pinned.reader().get(family, key) != null;
    }
    checksum.expect(key);
    return true;
  }

  /** Scans the indexes, and returns true if they have the assumed rows and no others. */
  boolean wasRight() {
    return assumed.values().stream().allMatch(checksum -> checksum.matches(pinned));
  }
}
