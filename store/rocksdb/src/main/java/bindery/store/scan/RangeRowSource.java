package bindery.store.scan;

import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RangeScan;
import bindery.store.row.BigEndian;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.EncodedClientData;
import bindery.store.row.KeyRange;
import bindery.store.row.Keys;
import java.util.List;

/** Reads bindings from contiguous key ranges, for queries by link and by relay-ID. */
final class RangeRowSource implements BindingRowSource {
  private final RangeScan scan;
  private final int linkOffset;
  private final BindingJoiner bindings;

  /** Scans rows that start with client data. Their keys have the link id at the given offset. */
  RangeRowSource(
      PinnedSnapshot pinned,
      ColumnFamily family,
      boolean bulk,
      List<KeyRange> ranges,
      int linkOffset) {
    scan = new RangeScan(pinned, family, bulk, bulk ? RangeScan.READAHEAD_BYTES : 0, ranges);
    this.linkOffset = linkOffset;
    bindings = new BindingJoiner(pinned, bulk, scan, family.label(), linkOffset);
  }

  @Override
  public boolean next(EncodedClientData row) {
    if (!scan.next()) {
      return false;
    }
    scan.readInto(row);
    return true;
  }

  @Override
  public void readWholeRow(EncodedClientData row) {
    if (!row.hasBookkeeping()) {
      bindings.readInto(row);
    }
  }

  @Override
  public int linkId() {
    int size = scan.readKey();
    if (size < linkOffset + BindingKey.LINK_SIZE) {
      throw Keys.corrupt("key", scan.copyKey(), "a link id");
    }
    return BigEndian.getInt(scan.key(), linkOffset);
  }

  @Override
  public BindingKey key() {
    return BindingKey.parse(scan.copyKey(), linkOffset);
  }

  @Override
  public void suspend() {
    scan.suspend();
    bindings.suspend();
  }

  @Override
  public void close() {
    scan.close();
    bindings.close();
  }
}
