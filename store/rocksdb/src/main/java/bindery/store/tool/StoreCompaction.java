package bindery.store.tool;

import bindery.store.model.StoreException;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RocksDbOptions;
import bindery.store.rocks.StoreChecksums;
import bindery.store.rocks.StoreDirectory;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.ColumnFamily;
import java.nio.file.Path;
import org.rocksdb.Cache;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/**
 * Fully compacts a closed store, removing deleted and overwritten rows. An open store compacts
 * gradually in the background; this is for measuring the size of the live data.
 */
public final class StoreCompaction {
  private StoreCompaction() {}

  /**
   * Compacts the store. Temporarily needs about twice its disk space.
   *
   * @return its size afterwards, in bytes
   * @throws StoreException if there is no store, another process has it open, or a file is corrupt
   */
  public static long run(Path directory, StoreOptions options) {
    try (StoreDirectory storeDirectory = StoreDirectory.open(directory);
        Cache cache = RocksDbOptions.newCache(options.cacheBytes())) {
      Path databasePath = StoreDirectory.requireDatabase(directory);
      storeDirectory.deleteDatabasesExcept(databasePath);
      RocksDbHandle database = new RocksDbHandle(databasePath, cache, options);
      try (CompactRangeOptions fullCompaction =
          new CompactRangeOptions()
              .setBottommostLevelCompaction(
                  CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)) {
        for (ColumnFamily family : ColumnFamily.values()) {
          database.db().compactRange(database.handle(family), null, null, fullCompaction);
        }
      } catch (RocksDBException e) {
        // The error of an aborted compaction does not name the damaged file.
        StoreChecksums.verifyOpen(database, () -> false);
        throw RocksDbHandle.toStoreException("cannot compact the store in " + directory, e);
      } finally {
        database.release();
      }
    }
    return StoreDirectory.sizeBytes(directory);
  }
}
