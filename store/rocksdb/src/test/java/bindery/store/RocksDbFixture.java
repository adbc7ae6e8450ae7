package bindery.store;

import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RocksDbOptions;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.StoreOptions;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.rocksdb.Cache;

/** Opens a database to which a test writes rows directly, without log entries. */
public final class RocksDbFixture implements AutoCloseable {
  static final long MEMTABLE_BYTES = 4L << 20;

  private static final long CLOSE_SECONDS_MAX = 60;

  private final Cache cache;
  private final RocksDbHandle database;

  public RocksDbFixture(Path directory) {
    cache = RocksDbOptions.newCache(8L << 20);
    database = new RocksDbHandle(directory, cache, new StoreOptions(8L << 20, MEMTABLE_BYTES));
  }

  RocksDbHandle database() {
    return database;
  }

  public void write(Consumer<RowBatch> changes) {
    RowBatch batch = database.newBatch();
    changes.accept(batch);
    database.write(batch);
  }

  public void flush() {
    database.flush();
  }

  public StoreView view() {
    if (!database.acquire()) {
      throw new IllegalStateException("closed");
    }
    return new StoreView(database);
  }

  @Override
  public void close() {
    database.release();
    // The thread that aborts the compaction of a damaged file keeps the database open, and writes
    // to its directory.
    if (!database.awaitClosed(CLOSE_SECONDS_MAX)) {
      throw new IllegalStateException("the database is still in use; close each view first");
    }
    cache.close();
  }
}
