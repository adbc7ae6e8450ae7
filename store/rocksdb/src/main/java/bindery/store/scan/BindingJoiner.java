package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code binding} rows that a scan of an index points to. Not thread-safe.
 *
 * <p>The first rows are point reads through the block cache, because most remote-IDs have one
 * client. Then an iterator follows the index. It steps to the next row if that is near and seeks
 * otherwise, because a step costs a thirtieth of a seek. The number of steps it tries adapts to
 * recent success.
 */
final class BindingJoiner implements AutoCloseable {
  private static final int POINT_READS_MAX = 4;
  private static final int STEPS_MAX = 32;
  private static final int MISSES_BEFORE_RETRY = 16;

  private final PinnedSnapshot pinned;
  private final boolean bulk;
  private final RangeScan index;
  private final String indexName;
  private final int bindingOffset;
  private @Nullable RangeScan scan;
  private int pointReads;
  private int steps = STEPS_MAX;
  private int misses;

  /** Follows the caller's scan, whose keys have the binding key at {@code bindingOffset}. */
  BindingJoiner(
      PinnedSnapshot pinned, boolean bulk, RangeScan index, String indexName, int bindingOffset) {
    this.pinned = pinned;
    this.bulk = bulk;
    this.index = index;
    this.indexName = indexName;
    this.bindingOffset = bindingOffset;
  }

  /** Wraps the row of the index's current key. Call it at most once for each key. */
  void readInto(EncodedClientData row) {
    if (!(pointReads < POINT_READS_MAX ? readByKey(row) : readByIterator(row))) {
      throw Keys.corrupt(
          indexName + " index: no binding exists for key",
          index.copyKey(),
          "a row in column family binding");
    }
  }

  private boolean readByKey(EncodedClientData row) {
    pointReads++;
    byte[] value = pinned.reader().get(ColumnFamily.BINDING, bindingKey());
    if (value != null) {
      row.wrap(value, 0, value.length);
    }
    return value != null;
  }

  private boolean readByIterator(EncodedClientData row) {
    int tries = scan == null ? 0 : steps;
    if (scan == null) {
      // A long seek must not read megabytes ahead, so readahead is left to RocksDB.
      scan = new RangeScan(pinned, ColumnFamily.BINDING, bulk, 0, List.of(KeyRange.ALL));
    }
    boolean exists = advance(scan, tries);
    if (exists) {
      scan.readInto(row);
    }
    return exists;
  }

  // Moves to the binding that the index points to; false if it does not exist.
  private boolean advance(RangeScan bindings, int tries) {
    for (int i = 0; i < tries && bindings.next(); i++) {
      int compared = compare(bindings);
      if (compared >= 0) {
        steps = Math.min(STEPS_MAX, steps * 2);
        return compared == 0;
      }
    }
    // Periodically retry the maximum number of steps, in case the rows have become denser.
    misses++;
    steps = misses % MISSES_BEFORE_RETRY == 0 ? STEPS_MAX : Math.max(1, steps / 2);
    return bindings.seek(bindingKey()) && compare(bindings) == 0;
  }

  private byte[] bindingKey() {
    return Arrays.copyOfRange(index.key(), bindingOffset, index.readKey());
  }

  private int compare(RangeScan bindings) {
    int size = bindings.readKey();
    int indexSize = index.readKey();
    return Arrays.compareUnsigned(bindings.key(), 0, size, index.key(), bindingOffset, indexSize);
  }

  void suspend() {
    if (scan != null) {
      scan.suspend();
    }
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
    }
  }
}
