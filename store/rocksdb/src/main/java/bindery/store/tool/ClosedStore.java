package bindery.store.tool;

import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RocksDbOptions;
import bindery.store.rocks.StoreDirectory;
import bindery.store.rocks.StoreOptions;
import java.nio.file.Path;
import java.util.function.Function;
import org.rocksdb.Cache;

/** Opens a store that no node uses, to change its rows without a log entry. */
public final class ClosedStore {
  private ClosedStore() {}

  /**
   * Locks and opens the store, runs the edit, and flushes what it wrote.
   *
   * @throws bindery.store.model.StoreException if there is no store, or it is open or unreadable
   */
  public static <T> T edit(Path directory, StoreOptions options, Function<RocksDbHandle, T> edit) {
    Path current = StoreDirectory.requireDatabase(directory);
    try (StoreDirectory storeDirectory = StoreDirectory.open(directory);
        Cache cache = RocksDbOptions.newCache(options.cacheBytes())) {
      storeDirectory.deleteDatabasesExcept(current);
      RocksDbHandle database = new RocksDbHandle(current, cache, options);
      try {
        T result = edit.apply(database);
        database.flush();
        return result;
      } finally {
        database.release();
      }
    }
  }
}
