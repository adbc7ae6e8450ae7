package bindery.store.history;

import bindery.store.rocks.RowReader;
import bindery.store.row.BindingCodec;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingRecord;
import bindery.store.row.ColumnFamily;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads the bindings of one snapshot, and keeps the large ones decoded. A lookup reads a binding
 * for each of its leases, and one binding can have thousands. Not thread-safe.
 */
final class BindingCache {
  // A smaller binding is cheap to decode again.
  private static final int LEASES_MIN = 8;
  // Bounds the heap of one lookup to a few MiB, or to one binding.
  private static final int LEASES_MAX = 10_000;

  private final RowReader reader;
  private final Map<BindingKey, BindingRecord> bindings = new HashMap<>();
  private int leases;

  BindingCache(RowReader reader) {
    this.reader = reader;
  }

  /** Returns the binding, which the caller must not modify. A missing one has no leases. */
  BindingRecord get(BindingKey key) {
    BindingRecord cached = bindings.get(key);
    if (cached != null) {
      return cached;
    }
    byte[] row = reader.get(ColumnFamily.BINDING, key.toBytes());
    BindingRecord binding = row == null ? new BindingRecord(key) : BindingCodec.decode(key, row);
    int size = binding.leases().size();
    if (size >= LEASES_MIN) {
      if (leases + size > LEASES_MAX) {
        bindings.clear();
        leases = 0;
      }
      bindings.put(key, binding);
      leases += size;
    }
    return binding;
  }
}
