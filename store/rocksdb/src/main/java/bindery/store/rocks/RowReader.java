package bindery.store.rocks;

import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.model.LevelRules;
import bindery.store.model.Topology;
import bindery.store.row.BindingKey;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.LeaseRow;
import bindery.store.row.MetaKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/**
 * Reads rows by key or range from RocksDB, at the latest state or at a snapshot. Thread-safe. Valid
 * only while a database reference is held. Methods throw {@code StoreException} if RocksDB fails.
 */
public final class RowReader {
  private final RocksDbHandle database;
  private final ReadOptions options;

  /** Creates a reader. The caller closes the read options. */
  RowReader(RocksDbHandle database, ReadOptions options) {
    this.database = database;
    this.options = options;
  }

  public RocksDbHandle database() {
    return database;
  }

  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    try {
      return database.db().get(database.handle(family), options, key);
    } catch (RocksDBException e) {
      throw database.readFailure(family, e);
    }
  }

  public byte @Nullable [] get(MetaKey key) {
    return get(ColumnFamily.META, key.toBytes());
  }

  /** Returns the rules of the stored level. It reads a row, so call it once for each log entry. */
  public LevelRules rules() {
    return new LevelRules(MetaRowCodec.readNumber(this, MetaKey.LEVEL));
  }

  public Topology topology() {
    return database.topologyCache().get(this);
  }

  /** Returns the binding that holds a lease, live or expired; null if none does. */
  public @Nullable BindingKey bindingOf(LeaseKey lease) {
    byte[] row = get(ColumnFamily.LEASE, Keys.lease(Keys.GLOBAL_SPACE, lease));
    return row == null ? null : LeaseRow.decode(row).binding();
  }

  /** Returns the keys of a client's bindings on all links, in ascending order of link. */
  public List<BindingKey> bindingsOf(Duid client) {
    List<BindingKey> keys = new ArrayList<>();
    try (RowIterator index =
        prefix(ColumnFamily.CLIENT, Keys.clientPrefix(Keys.GLOBAL_SPACE, client))) {
      while (index.next()) {
        keys.add(Keys.parseClient(index.key()).binding());
      }
    }
    return keys;
  }

  /**
   * Returns the values in the order of the keys, with null for missing rows. Fastest for sorted
   * keys.
   */
  public List<byte @Nullable []> getAll(ColumnFamily family, List<byte[]> keys) {
    if (keys.isEmpty()) {
      return new ArrayList<>();
    }
    List<ColumnFamilyHandle> handles = Collections.nCopies(keys.size(), database.handle(family));
    try {
      List<byte @Nullable []> values = database.db().multiGetAsList(options, handles, keys);
      // multiGet also returns null for a row that it cannot read. Only get reports the error.
      for (int i = 0; i < keys.size(); i++) {
        if (values.get(i) == null
            && database.db().keyMayExist(handles.get(i), options, keys.get(i), null)) {
          values.set(i, get(family, keys.get(i)));
        }
      }
      return values;
    } catch (RocksDBException e) {
      throw database.readFailure(family, e);
    }
  }

  /**
   * Opens an iterator, which the caller closes on the same thread.
   *
   * @param to the exclusive upper bound; null for none
   */
  public RowIterator range(ColumnFamily family, byte[] from, byte @Nullable [] to) {
    return new RowIterator(database, options, family, from, to);
  }

  /** Opens an iterator over the keys with this prefix. The caller closes it. */
  public RowIterator prefix(ColumnFamily family, byte[] prefix) {
    return range(family, prefix, Keys.upperBound(prefix));
  }

  /** Opens an iterator over a whole column family. The caller closes it. */
  public RowIterator all(ColumnFamily family) {
    return range(family, new byte[0], null);
  }
}
