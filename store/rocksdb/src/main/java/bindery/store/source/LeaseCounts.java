package bindery.store.source;

import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.LeaseSource;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the leases of each source, and how many of them its latest resync has marked. If the two
 * are equal, the resync omitted nothing, and the sweep need not scan the leases of all sources.
 *
 * <p>Removing a lease lowers the marked count even if that lease was not marked. The count may
 * therefore be too low, which only causes an unnecessary scan. A source that version 0.x created
 * may have no counts. Serves one write batch.
 *
 * <p>A sweep that has leases to remove still takes longer in a larger cluster. So does every sweep
 * of a source without counts.
 */
public final class LeaseCounts {
  public static final byte KEY_TYPE = 2;

  private final RowReader reader;
  private final Map<Integer, Change> changes = new HashMap<>();

  private static final class Change {
    long leases;
    long marked;
    boolean isRestarted;
  }

  public LeaseCounts(RowReader reader) {
    this.reader = reader;
  }

  private static byte[] key(int source) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(KEY_TYPE).putInt(source).array();
  }

  static void create(RowBatch batch, int source) {
    batch.put(ColumnFamily.META, key(source), MetaRowCodec.encodeNumbers(List.of(0L, 0L)));
  }

  public static void delete(RowBatch batch, int source) {
    batch.delete(ColumnFamily.META, key(source));
  }

  private Change change(int source) {
    return changes.computeIfAbsent(source, unused -> new Change());
  }

  /** Counts a change of one lease's sources. A new or removed lease has none on one side. */
  public void onSourcesChanged(List<LeaseSource> before, List<LeaseSource> after) {
    for (LeaseSource source : before) {
      if (!LeaseSource.contains(after, source.id())) {
        change(source.id()).leases--;
        change(source.id()).marked--;
      }
    }
    for (LeaseSource source : after) {
      if (!LeaseSource.contains(before, source.id())) {
        change(source.id()).leases++;
      }
    }
  }

  public void onResyncBegun(int source) {
    change(source).marked = 0;
    change(source).isRestarted = true;
  }

  /** Counts a lease that the source holds, at its first mark of the latest generation. */
  public void onMarked(int source) {
    change(source).marked++;
  }

  public boolean areAllMarked(int source) {
    List<Long> counts = current(source);
    return !counts.isEmpty() && counts.get(0).equals(counts.get(1));
  }

  /** Returns two counts: all leases, then marked leases. Empty if the source has no counts. */
  private List<Long> current(int source) {
    byte[] row = reader.get(ColumnFamily.META, key(source));
    if (row == null) {
      return List.of();
    }
    List<Long> stored = MetaRowCodec.decodeNumbers("lease counts", row);
    Change change = changes.getOrDefault(source, new Change());
    return List.of(
        stored.get(0) + change.leases, (change.isRestarted ? 0 : stored.get(1)) + change.marked);
  }

  public void writeTo(RowBatch batch) {
    for (int source : changes.keySet()) {
      List<Long> counts = current(source);
      if (!counts.isEmpty()) {
        batch.put(ColumnFamily.META, key(source), MetaRowCodec.encodeNumbers(counts));
      }
    }
  }
}
