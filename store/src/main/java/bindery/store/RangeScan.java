package bindery.store;

import bindery.model.RemoteId;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * A walk over ranges of one family, one after the other, as of a snapshot. Key and value of the
 * current row are read when asked for, into arrays that are reused. One thread.
 *
 * <p>Holds one RocksDB iterator at a time, and none while it {@link #rest}s: an iterator keeps all
 * memory tables and files in being that the store had when it was opened, a snapshot does not. So a
 * walk that goes on and on takes a new one every {@value #ROWS_PER_ITERATOR} rows.
 */
final class RangeScan implements AutoCloseable {
  /** What a scan of everything reads ahead. */
  static final long READAHEAD_BYTES = 256L << 10;

  /** The most rows that one iterator walks over: beside so many, a search more costs nothing. */
  static final int ROWS_PER_ITERATOR = 1 << 16;

  private static final int NOT_READ = -1;

  // The longest keys are those of `remote`.
  private static final int KEY_MAX = 4 + RemoteId.SIZE_MAX + BindingKey.SIZE_MAX;

  private final PinnedSnapshot pinned;
  private final Family family;
  private final boolean bulk;
  private final long readaheadBytes;
  private final Iterator<KeyRange> ranges;
  // The one that it is in, null between two, and where its next iterator begins.
  private @Nullable KeyRange range;
  private byte[] from = new byte[0];
  private @Nullable ReadOptions options;
  private @Nullable Slice upper;
  private @Nullable RocksIterator rows;
  private int walked;
  private byte[] key = new byte[KEY_MAX];
  private byte[] value = new byte[4 << 10];
  private int keySize = NOT_READ;

  /**
   * Takes no reference: who makes it holds the snapshot until it is closed.
   *
   * @param bulk whether blocks read stay out of the cache
   * @param readaheadBytes read ahead from the first block on; 0 leaves it to the engine
   */
  RangeScan(
      PinnedSnapshot pinned,
      Family family,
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
  boolean next() {
    if (walked >= ROWS_PER_ITERATOR) {
      rest();
    }
    while (true) {
      RocksIterator at = rows;
      if (at != null) {
        at.next();
      } else {
        at = open();
        if (at == null) {
          return false;
        }
        at.seek(from);
      }
      if (isAtRow(at)) {
        walked++;
        return true;
      }
      closeRange();
    }
  }

  /**
   * Moves within the current range, at first the first one, to the first key not below {@code
   * target}; false if there is none.
   */
  boolean seek(byte[] target) {
    RocksIterator at = rows == null ? open() : rows;
    if (at == null) {
      return false;
    }
    at.seek(target);
    return isAtRow(at);
  }

  /**
   * Lets go of the iterator until the next move, which finds its place again in the same snapshot.
   * The current key can still be read, the value cannot.
   */
  void rest() {
    if (rows != null && rows.isValid()) {
      byte[] at = copyKey();
      from = Arrays.copyOf(at, at.length + 1); // a zero more: the first possible key behind it
      closeIterator();
    }
  }

  /** Opens an iterator over the current range, or else the next one; null if there is none. */
  private @Nullable RocksIterator open() {
    KeyRange opening = range;
    if (opening == null) {
      if (!ranges.hasNext()) {
        return null;
      }
      opening = ranges.next();
      range = opening;
      from = opening.from();
    }
    ReadOptions opened = new ReadOptions(pinned.options());
    options = opened;
    byte[] to = opening.to();
    if (to != null) {
      upper = new Slice(to);
      opened.setIterateUpperBound(upper);
    }
    opened.setFillCache(!bulk).setReadaheadSize(readaheadBytes);
    Generation generation = pinned.generation();
    rows = generation.db().newIterator(generation.handle(family), opened);
    walked = 0;
    return rows;
  }

  private boolean isAtRow(RocksIterator at) {
    keySize = NOT_READ;
    if (!at.isValid()) {
      try {
        at.status();
      } catch (RocksDBException e) {
        throw Generation.failure("cannot read from " + family.label(), e);
      }
      return false;
    }
    return true;
  }

  /**
   * Reads the current key into the array of {@link #key}, unless that was done; returns its octets.
   * Apart from the value, since big answers need no key and each call into the engine costs.
   */
  int readKey() {
    if (keySize == NOT_READ) {
      keySize = current().key(key);
      if (keySize > key.length) {
        throw Keys.corrupt("key in " + family.label(), key, "at most " + key.length + " octets");
      }
    }
    return keySize;
  }

  /** The array that the key read last begins. */
  byte[] key() {
    return key;
  }

  /** The current key, in a new array. */
  byte[] copyKey() {
    return Arrays.copyOf(key, readKey());
  }

  private RocksIterator current() {
    if (rows == null) {
      throw new IllegalStateException("no current row in " + family.label());
    }
    return rows;
  }

  /** Reads the current value into the array of {@link #value}; returns its octets. */
  int readValue() {
    RocksIterator at = current();
    int size = at.value(value);
    if (size > value.length) {
      value = new byte[Math.max(size, value.length * 2)];
      size = at.value(value);
    }
    return size;
  }

  /** The array that the value read last begins. */
  byte[] value() {
    return value;
  }

  private void closeRange() {
    range = null;
    closeIterator();
  }

  private void closeIterator() {
    if (rows != null) {
      rows.close();
      rows = null;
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
  static RangeScan all(PinnedSnapshot pinned, Family family) {
    return new RangeScan(pinned, family, true, READAHEAD_BYTES, List.of(KeyRange.ALL));
  }
}
