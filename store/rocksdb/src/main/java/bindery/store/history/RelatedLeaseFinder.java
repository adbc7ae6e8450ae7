package bindery.store.history;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.HistoryKeys;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the stored and recorded leases that contain an address or prefix, or are inside it. Takes a
 * seek for each prefix length in use, and one for each lease found.
 */
final class RelatedLeaseFinder {
  /** Enough for every /64 of a /56 several times. More leases than this are in a whole pool. */
  static final int LEASES_MAX = 2_000;

  private static final int ADDRESS_LENGTH = 128;

  private final RowReader reader;
  private final Ipv6Prefix target;
  private final Set<LeaseKey> found = new TreeSet<>();

  private RelatedLeaseFinder(RowReader reader, Ipv6Prefix target) {
    this.reader = reader;
    this.target = target;
  }

  /** Returns candidates, which may have no row. Above the limit, the result is incomplete. */
  static Set<LeaseKey> find(RowReader reader, Ipv6Prefix target) {
    RelatedLeaseFinder finder = new RelatedLeaseFinder(reader, target);
    Set<Integer> lengths = new TreeSet<>(reader.database().bounds().prefixLengths());
    for (KeyRange index : HistoryKeys.INDEXES) {
      for (int length = finder.nextLength(index, 0);
          length > 0;
          length = finder.nextLength(index, length)) {
        lengths.add(length);
      }
    }
    for (int length : lengths) {
      finder.add(LeaseKey.ofPrefix(new Ipv6Prefix(target.address().masked(length), length)));
    }
    finder.add(LeaseKey.ofAddress(target.address()));
    return finder.found;
  }

  /** Returns the next longer prefix length in an index; 0 if there is none. */
  private int nextLength(KeyRange index, int after) {
    if (after == ADDRESS_LENGTH) {
      return 0;
    }
    LeaseKey first = LeaseKey.ofPrefix(new Ipv6Prefix(Ipv6Address.UNSPECIFIED, after + 1));
    try (RowIterator rows =
        reader.range(ColumnFamily.HISTORY, HistoryKeys.indexPrefix(index, first), index.to())) {
      return rows.next() ? HistoryKeys.lease(rows.key()).prefix().length() : 0;
    }
  }

  /** Adds the leases with the kind and length of this one, which is at the target's address. */
  private void add(LeaseKey first) {
    if (first.prefix().length() <= target.length()) {
      found.add(first);
      return;
    }
    try (RowIterator rows =
        reader.range(ColumnFamily.LEASE, Keys.lease(Keys.GLOBAL_SPACE, first), null)) {
      while (rows.next() && found.size() <= LEASES_MAX) {
        LeaseKey lease = Keys.parseLease(rows.key());
        if (!isInside(lease, first)) {
          break;
        }
        found.add(lease);
      }
    }
    for (KeyRange index : HistoryKeys.INDEXES) {
      LeaseKey next = firstFrom(index, HistoryKeys.indexPrefix(index, first));
      while (next != null && isInside(next, first) && found.size() <= LEASES_MAX) {
        found.add(next);
        next = firstFrom(index, Keys.upperBound(HistoryKeys.indexPrefix(index, next)));
      }
    }
  }

  private boolean isInside(LeaseKey lease, LeaseKey first) {
    return lease.kind() == first.kind()
        && lease.prefix().length() == first.prefix().length()
        && target.contains(lease.prefix());
  }

  private @Nullable LeaseKey firstFrom(KeyRange index, byte @Nullable [] from) {
    if (from == null) {
      return null;
    }
    try (RowIterator rows = reader.range(ColumnFamily.HISTORY, from, index.to())) {
      return rows.next() ? HistoryKeys.lease(rows.key()) : null;
    }
  }
}
