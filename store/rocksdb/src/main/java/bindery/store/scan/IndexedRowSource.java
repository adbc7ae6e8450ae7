package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.BigEndian;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import java.util.Arrays;
import java.util.List;

/**
 * Reads the bindings that a range of the remote-ID index points to, in key order.
 *
 * <p>A second iterator follows the index through the {@code binding} column family. It steps to the
 * next row if that is near and seeks otherwise, because a step costs a thirtieth of a seek. The
 * number of steps it tries adapts to recent success.
 */
final class IndexedRowSource implements BindingRowSource {
  private static final int STEPS_MAX = 32;
  private static final int MISSES_BEFORE_RETRY = 16;

  private final RangeScan index;
  private final RangeScan bindings;
  private final int bindingOffset;
  private int steps = STEPS_MAX;
  private int misses;
  private boolean started;

  /** Scans the remote-ID index, whose keys have the binding key at {@code bindingOffset}. */
  IndexedRowSource(PinnedSnapshot pinned, boolean bulk, List<KeyRange> ranges, int bindingOffset) {
    index =
        new RangeScan(
            pinned, ColumnFamily.REMOTE, bulk, bulk ? RangeScan.READAHEAD_BYTES : 0, ranges);
    // A long seek must not read megabytes ahead, so readahead is left to RocksDB.
    bindings = new RangeScan(pinned, ColumnFamily.BINDING, bulk, 0, List.of(KeyRange.ALL));
    this.bindingOffset = bindingOffset;
  }

  @Override
  public boolean next(EncodedClientData row) {
    if (!index.next()) {
      return false;
    }
    if (!advance()) {
      byte[] key = index.copyKey();
      throw Keys.corrupt(
          "remote-ID index: no binding exists for key", key, "a row in column family binding");
    }
    bindings.readInto(row);
    return true;
  }

  // Moves to the binding that the index points to; false if it does not exist.
  private boolean advance() {
    int tries = started ? steps : 0;
    started = true;
    for (int i = 0; i < tries && bindings.next(); i++) {
      int compared = compare();
      if (compared >= 0) {
        steps = Math.min(STEPS_MAX, steps * 2);
        return compared == 0;
      }
    }
    // Periodically retry the maximum number of steps, in case the rows have become denser.
    misses++;
    steps = misses % MISSES_BEFORE_RETRY == 0 ? STEPS_MAX : Math.max(1, steps / 2);
    byte[] target = Arrays.copyOfRange(index.key(), bindingOffset, index.readKey());
    return bindings.seek(target) && compare() == 0;
  }

  private int compare() {
    int size = bindings.readKey();
    int indexSize = index.readKey();
    return Arrays.compareUnsigned(bindings.key(), 0, size, index.key(), bindingOffset, indexSize);
  }

  @Override
  public int linkId() {
    var unused = bindings.readKey();
    return BigEndian.getInt(bindings.key(), 0);
  }

  @Override
  public BindingKey key() {
    return BindingKey.parse(bindings.copyKey(), 0);
  }

  @Override
  public void suspend() {
    index.suspend();
    bindings.suspend();
  }

  @Override
  public void close() {
    index.close();
    bindings.close();
  }
}
