package bindery.store.apply.lease;

import bindery.store.rocks.RowBatch;
import bindery.store.row.BindingRecord;
import bindery.store.row.ClientIdentifiers;
import bindery.store.row.ColumnFamily;
import bindery.store.row.SearchIndexKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of one write batch to the search index of the bindings. An update that
 * changes no identifier writes no row.
 */
public final class SearchIndexWriter {
  private final List<byte[]> added = new ArrayList<>();
  private final List<byte[]> deleted = new ArrayList<>();

  /**
   * Notes a changed binding. One without leases no longer exists.
   *
   * @param before null if the binding is new
   */
  void update(@Nullable ClientIdentifiers before, BindingRecord binding) {
    ClientIdentifiers after = binding.leases().isEmpty() ? null : ClientIdentifiers.of(binding);
    if (before != null && after != null && before.hasSameValues(after)) {
      return;
    }
    List<byte[]> oldKeys = keys(binding, before);
    List<byte[]> newKeys = keys(binding, after);
    addMissing(newKeys, oldKeys, added);
    addMissing(oldKeys, newKeys, deleted);
  }

  private static List<byte[]> keys(BindingRecord binding, @Nullable ClientIdentifiers client) {
    return client == null ? List.of() : SearchIndexKeys.ofBinding(binding.key(), client);
  }

  private static void addMissing(List<byte[]> keys, List<byte[]> sorted, List<byte[]> target) {
    for (byte[] key : keys) {
      if (Collections.binarySearch(sorted, key, Arrays::compareUnsigned) < 0) {
        target.add(key);
      }
    }
  }

  /** Adds the keys of a row that this batch does not change, and returns their number. */
  public int addAll(List<byte[]> keys) {
    added.addAll(keys);
    return keys.size();
  }

  void writeTo(RowBatch batch) {
    deleted.forEach(key -> batch.delete(ColumnFamily.HISTORY, key));
    added.forEach(key -> batch.put(ColumnFamily.HISTORY, key));
  }
}
