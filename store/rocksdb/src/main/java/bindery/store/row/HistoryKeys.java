package bindery.store.row;

import bindery.model.LeaseKey;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/** Builds the keys of the {@code history} column family. {@link Schema} has their grammar. */
public final class HistoryKeys {
  private static final int RECORD = 1;
  private static final int INDEX = 2;
  private static final int LATE_INDEX = 3;
  private static final int RECORD_SIZE = 17;

  /** Each key of a record or of a row that points to one ends with its time and serial number. */
  static final int SUFFIX_SIZE = 2 * Long.BYTES;

  public static final KeyRange RECORDS = KeyRange.of(new byte[] {RECORD});

  public static final KeyRange INDEX_ROWS = KeyRange.of(new byte[] {INDEX});
  public static final KeyRange LATE_INDEX_ROWS = KeyRange.of(new byte[] {LATE_INDEX});
  public static final List<KeyRange> INDEXES = List.of(INDEX_ROWS, LATE_INDEX_ROWS);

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

  /** Returns the start of an index's keys for the leases from this one on. */
  public static byte[] indexPrefix(KeyRange index, LeaseKey lease) {
    return new RowEncoder(1 + Keys.LEASE_SIZE)
        .bytes(index.from())
        .bytes(Keys.lease(Keys.GLOBAL_SPACE, lease))
        .toArray();
  }

  /** Returns a lease's rows within {@link #INDEX_ROWS}. */
  public static KeyRange rowsOf(LeaseKey lease) {
    return KeyRange.of(indexPrefix(INDEX_ROWS, lease));
  }

  /** Returns the lease in an index key. */
  public static LeaseKey lease(byte[] index) {
    return Keys.parseLease(Arrays.copyOfRange(index, 1, 1 + Keys.LEASE_SIZE));
  }

  /** Returns the time of the record that an index key refers to, in seconds since 2000. */
  public static long time(byte[] index) {
    return ByteBuffer.wrap(index).getLong(index.length - SUFFIX_SIZE);
  }

  /** Returns the key of the record that an index key refers to. */
  public static byte[] recordOf(byte[] index) {
    if (index.length <= RECORD_SIZE) {
      throw Keys.corrupt("history index key", index, "the time and serial number of a record");
    }
    byte[] record = Arrays.copyOfRange(index, index.length - RECORD_SIZE, index.length);
    record[0] = RECORD;
    return record;
  }

  /** Returns the key of a row in {@link #INDEX_ROWS} or {@link #LATE_INDEX_ROWS}. */
  public static byte[] index(KeyRange index, LeaseKey lease, byte[] record) {
    return new RowEncoder(RECORD_SIZE + Keys.LEASE_SIZE)
        .bytes(indexPrefix(index, lease))
        .bytes(Arrays.copyOfRange(record, 1, record.length))
        .toArray();
  }
}
