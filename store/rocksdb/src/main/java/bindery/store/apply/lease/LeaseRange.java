package bindery.store.apply.lease;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import java.util.Arrays;

/** Holds the first and last of the leases of one kind and length that lie inside a prefix. */
public record LeaseRange(LeaseKey first, LeaseKey last) {
  /** Returns the range for a length that is at least that of the outer prefix. */
  public static LeaseRange inside(Ipv6Prefix outer, LeaseKey.Kind kind, int length) {
    Ipv6Address first = outer.address();
    Ipv6Address mask = new Ipv6Address(-1, -1).masked(outer.length());
    Ipv6Address last = new Ipv6Address(first.high() | ~mask.high(), first.low() | ~mask.low());
    return new LeaseRange(
        new LeaseKey(kind, new Ipv6Prefix(first, length)),
        new LeaseKey(kind, new Ipv6Prefix(last.masked(length), length)));
  }

  /**
   * Opens the stored rows of these leases, including tombstones. The caller closes the iterator.
   */
  public RowIterator rows(RowReader reader) {
    byte[] lastKey = Keys.lease(Keys.GLOBAL_SPACE, last);
    return reader.range(
        ColumnFamily.LEASE,
        Keys.lease(Keys.GLOBAL_SPACE, first),
        Arrays.copyOf(lastKey, lastKey.length + 1));
  }
}
