package bindery.store.rocks;

import bindery.model.RemoteId;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Iterates over a list of key ranges of one column family in a snapshot, reading keys and values on
 * demand into reused arrays. Not thread-safe.
 *
 * <p>Holds at most one RocksDB iterator, and none after {@link #suspend}. Unlike a snapshot, an
 * iterator pins all memtables and files that existed when it was opened, so a long scan opens a new
 * one every {@value #ROWS_PER_ITERATOR} rows.
 */
public final class RangeScan implements AutoCloseable {
  // Each answer holds a buffer of this size. A larger one is no faster for rows in the page cache.
  public static final long READAHEAD_BYTES = 256L << 10;

  /** Large enough that the extra seek for a new iterator is negligible. */
  static final int ROWS_PER_ITERATOR = 1 << 16;

  private static final int NOT_READ = -1;

  // The longest keys are those of the remote-ID index.
  private static final int KEY_MAX = 4 + RemoteId.SIZE_MAX + BindingKey.SIZE_MAX;

  private final PinnedSnapshot pinned;
  private final ColumnFamily family;
  private final boolean bulk;
  private final long readaheadBytes;
  private final Iterator<KeyRange> ranges;
  // The current range, null between ranges; and the key at which the next iterator starts.
  private @Nullable KeyRange range;
  private byte[] from = new byte[0];
  private @Nullable ReadOptions options;
  private @Nullable Slice upper;
  private @Nullable RocksIterator iterator;
  private int rowsVisited;
  private byte[] key = new byte[KEY_MAX];
  private byte[] value = new byte[512]; // grows for a larger row
  private int keySize = NOT_READ;

  /**
   * Creates a scan. It takes no reference: the caller holds the snapshot until the scan is closed.
   *
   * @param bulk true to keep the blocks it reads out of the cache
   * @param readaheadBytes applies from the first block; 0 leaves readahead to RocksDB
   */
  public RangeScan(
      PinnedSnapshot pinned,
      ColumnFamily family,
      boolean bulk,
      long readaheadBytes,
      List<KeyRange> ranges) {
    this.pinned = pinned;
    this.family = family;
    this.bulk = bulk;
    this.readaheadBytes = readaheadBytes;
    this.ranges = ranges.iterator();
  }

  /** Moves to the next row; false at the end of the last range. */
  public boolean next() {
    if (rowsVisited >= ROWS_PER_ITERATOR) {
      suspend();
    }
    while (true) {
      RocksIterator cursor = iterator;
      if (cursor != null) {
        cursor.next();
      } else {
        cursor = open();
        if (cursor == null) {
          return false;
        }
        cursor.seek(from);
      }
      if (isAtRow(cursor)) {
        rowsVisited++;
        return true;
      }
      closeRange();
    }
  }

  /**
   * Moves to the first key at or after {@code target} in the current range, initially the first
   * range; false if there is none.
   */
  public boolean seek(byte[] target) {
    RocksIterator cursor = iterator == null ? open() : iterator;
    if (cursor == null) {
      return false;
    }
    cursor.seek(target);
    return isAtRow(cursor);
  }

  /**
   * Releases the iterator until the next move, which resumes in the same snapshot. The current key
   * stays readable, but the value does not.
   */
  public void suspend() {
    if (iterator != null && iterator.isValid()) {
      byte[] currentKey = copyKey();
      from =
          Arrays.copyOf(
              currentKey, currentKey.length + 1); // appending a zero gives the next possible key
      closeIterator();
    }
  }

  private @Nullable RocksIterator open() {
    KeyRange nextRange = range;
    if (nextRange == null) {
      if (!ranges.hasNext()) {
        return null;
      }
      nextRange = ranges.next();
      range = nextRange;
      from = nextRange.from();
    }
    ReadOptions opened = new ReadOptions(pinned.options());
    options = opened;
    byte[] to = nextRange.to();
    if (to != null) {
      upper = new Slice(to);
      opened.setIterateUpperBound(upper);
    }
    opened.setFillCache(!bulk).setReadaheadSize(readaheadBytes);
    RocksDbHandle database = pinned.database();
    iterator = database.db().newIterator(database.handle(family), opened);
    rowsVisited = 0;
    return iterator;
  }

  private boolean isAtRow(RocksIterator cursor) {
    keySize = NOT_READ;
    if (!cursor.isValid()) {
      try {
        cursor.status();
      } catch (RocksDBException e) {
        throw pinned.database().readFailure(family, e);
      }
      return false;
    }
    return true;
  }

  /**
   * Reads the current key into {@link #key} if necessary, and returns its length. Keys are read
   * separately because large answers do not need them and each JNI call is costly.
   */
  public int readKey() {
    if (keySize == NOT_READ) {
      keySize = current().key(key);
      if (keySize > key.length) {
        throw Keys.corrupt(
            "key in column family " + family.label(), key, "at most " + key.length + " bytes");
      }
    }
    return keySize;
  }

  /** Returns the buffer that starts with the last key read. */
  public byte[] key() {
    return key;
  }

  public byte[] copyKey() {
    return Arrays.copyOf(key, readKey());
  }

  private RocksIterator current() {
    if (iterator == null) {
      throw new IllegalStateException(
          "the scan of column family " + family.label() + " has no current row");
    }
    return iterator;
  }

  /** Reads the current value into {@link #value} and returns its length. */
  public int readValue() {
    RocksIterator cursor = current();
    int size = cursor.value(value);
    if (size > value.length) {
      value = new byte[Math.max(size, value.length * 2)];
      size = cursor.value(value);
    }
    return size;
  }

  /** Returns the buffer that starts with the last value read. */
  public byte[] value() {
    return value;
  }

  public byte[] copyValue() {
    int size = readValue(); // may replace the array
    return Arrays.copyOf(value, size);
  }

  /** Points a view at the client data of the current value. */
  public void readInto(EncodedClientData row) {
    int size = readValue();
    row.wrap(value, 0, size);
  }

  private void closeRange() {
    range = null;
    closeIterator();
  }

  private void closeIterator() {
    if (iterator != null) {
      iterator.close();
      iterator = null;
    }
    if (options != null) {
      options.close();
      options = null;
    }
    if (upper != null) {
      upper.close();
      upper = null;
    }
  }

  @Override
  public void close() {
    closeRange();
  }

  /** Returns a bulk scan of a whole column family. */
  public static RangeScan scanAll(PinnedSnapshot pinned, ColumnFamily family) {
    return scanAll(pinned, family, KeyRange.ALL);
  }

  public static RangeScan scanAll(PinnedSnapshot pinned, ColumnFamily family, KeyRange range) {
    return new RangeScan(pinned, family, true, READAHEAD_BYTES, List.of(range));
  }
}
