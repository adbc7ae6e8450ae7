package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.BigEndian;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.KeyRange;
import java.util.List;

/** Reads the bindings that a range of the remote-ID index points to, in key order. */
final class IndexedRowSource implements BindingRowSource {
  private final RangeScan index;
  private final BindingJoiner bindings;
  private final int bindingOffset;

  /** Scans the remote-ID index, whose keys have the binding key at {@code bindingOffset}. */
  IndexedRowSource(PinnedSnapshot pinned, boolean bulk, List<KeyRange> ranges, int bindingOffset) {
    // An access node queries its lines one by one. So this small index is cached, and not read
    // ahead.
    index = new RangeScan(pinned, ColumnFamily.REMOTE, false, 0, ranges);
    bindings = new BindingJoiner(pinned, bulk, index, "remote-ID", bindingOffset);
    this.bindingOffset = bindingOffset;
  }

  @Override
  public boolean next(EncodedClientData row) {
    if (!index.next()) {
      return false;
    }
    bindings.readInto(row);
    return true;
  }

  @Override
  public int linkId() {
    var unused = index.readKey();
    return BigEndian.getInt(index.key(), bindingOffset);
  }

  @Override
  public BindingKey key() {
    return BindingKey.parse(index.copyKey(), bindingOffset);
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
