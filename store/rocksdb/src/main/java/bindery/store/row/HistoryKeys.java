package bindery.store.row;

import bindery.model.LeaseKey;
import java.util.Arrays;

/** Builds the keys of the {@code history} column family. {@link Schema} has their grammar. */
public final class HistoryKeys {
  private static final int RECORD = 1;
  private static final int INDEX = 2;
  private static final int RECORD_SIZE = 17;

  public static final KeyRange RECORDS = KeyRange.of(new byte[] {RECORD});

  public static final KeyRange INDEX_ROWS = KeyRange.of(new byte[] {INDEX});

  private HistoryKeys() {}

  /**
   * Returns the key of a record.
   *
   * @param time cluster time of the change, seconds since 2000; a negative one counts as 0
   */
  public static byte[] record(long time, long serial) {
    return new RowEncoder(RECORD_SIZE).u8(RECORD).u64(Math.max(0, time)).u64(serial).toArray();
  }

  public static byte[] recordsEnd() {
    return new byte[] {INDEX};
  }

  /** Returns the start of all index keys of a lease. */
  public static byte[] indexPrefix(LeaseKey lease) {
    return index(lease, new byte[] {RECORD});
  }

  /** Returns the start of the index keys of delegated prefixes with this length or a longer one. */
  public static byte[] indexFromLength(int length) {
    return new RowEncoder(5)
        .u8(INDEX)
        .bytes(Keys.delegatedPrefixRange(Keys.GLOBAL_SPACE, length))
        .toArray();
  }

  /** Returns the length of the delegated prefix in an index key, or 0 for an address. */
  public static int prefixLength(byte[] index) {
    return Keys.prefixLength(Arrays.copyOfRange(index, 1, 1 + Keys.LEASE_SIZE));
  }

  /** Returns the key of the record that an index key refers to. */
  public static byte[] recordOf(byte[] index) {
    byte[] record = Arrays.copyOfRange(index, Keys.LEASE_SIZE, index.length);
    record[0] = RECORD;
    return record;
  }

  public static byte[] index(LeaseKey lease, byte[] record) {
    return new RowEncoder(RECORD_SIZE + Keys.LEASE_SIZE)
        .u8(INDEX)
        .bytes(Keys.lease(Keys.GLOBAL_SPACE, lease))
        .bytes(Arrays.copyOfRange(record, 1, record.length))
        .toArray();
  }
}
