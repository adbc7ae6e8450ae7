package bindery.store.rocks;

import bindery.store.row.ColumnFamily;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Iterates in key order over one range of rows, as of the time it was created. Not thread-safe.
 * Holds a database reference until closed.
 */
public final class RowIterator implements AutoCloseable {
  private final RocksDbHandle database;
  private final ColumnFamily family;
  private final ReadOptions options;
  private final @Nullable Slice upper;
  private final RocksIterator iterator;
  private boolean started;
  private boolean exhausted;
  private boolean closed;

  RowIterator(
      RocksDbHandle database,
      ReadOptions base,
      ColumnFamily family,
      byte[] from,
      byte @Nullable [] to) {
    if (!database.acquire()) {
      throw new IllegalStateException("the store in " + database.directory() + " is closed");
    }
    this.database = database;
    this.family = family;
    options = new ReadOptions(base);
    upper = to == null ? null : new Slice(to);
    if (upper != null) {
      options.setIterateUpperBound(upper);
    }
    iterator = database.db().newIterator(database.handle(family), options);
    iterator.seek(from);
  }

  /**
   * Moves to the next row, starting with the first. Returns false at the end and on every later
   * call, and throws {@link StoreException} if RocksDB fails.
   */
  public boolean next() {
    if (closed) {
      throw new IllegalStateException(
          "the iterator over column family " + family.label() + " is closed");
    }
    if (exhausted) {
      return false;
    }
    if (started) {
      iterator.next();
    }
    started = true;
    if (iterator.isValid()) {
      return true;
    }
    exhausted = true;
    try {
      iterator.status();
    } catch (RocksDBException e) {
      throw database.readFailure(family, e);
    }
    return false;
  }

  public byte[] key() {
    return current().key();
  }

  public byte[] value() {
    return current().value();
  }

  private RocksIterator current() {
    if (closed || exhausted || !started) {
      throw new IllegalStateException(
          "the iterator over column family " + family.label() + " has no current row");
    }
    return iterator;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      iterator.close();
      options.close();
      if (upper != null) {
        upper.close();
      }
      database.release();
    }
  }
}
