package bindery.store.rocks;

import bindery.store.model.AppliedIndex;
import bindery.store.row.ColumnFamily;
import bindery.store.row.MetaKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Creates RocksDB checkpoints, and reads metadata from a checkpoint or closed store. */
public final class StoreCheckpoints {
  private StoreCheckpoints() {}

  /**
   * Creates a checkpoint with hard links, and verifies its checksums, which reads all of it.
   *
   * @param database the caller holds a reference
   * @param target must not exist
   * @return the checkpoint's applied index
   * @throws StoreException on failure; no files are left behind
   */
  public static AppliedIndex create(RocksDbHandle database, Path target) {
    StoreDirectory.createPrivate(target);
    try (Checkpoint checkpoint = Checkpoint.create(database.db())) {
      Path databasePath = StoreDirectory.firstDatabase(target);
      checkpoint.createCheckpoint(databasePath.toString());
      StoreDirectory.setCurrent(target, databasePath);
      ManifestVerifier.verifyCheckpoint(databasePath);
      StoreChecksums.verifyClosed(target);
      return readAppliedIndex(target);
    } catch (RocksDBException e) {
      StoreDirectory.delete(target);
      throw RocksDbHandle.toStoreException(
          "cannot create a checkpoint of " + database.directory() + " in " + target, e);
    } catch (RuntimeException e) {
      StoreDirectory.delete(target);
      throw e;
    }
  }

  /**
   * Reads the applied index; {@link AppliedIndex#NONE} if there is no store.
   *
   * @throws StoreException if it is corrupt or incomplete
   */
  public static AppliedIndex readAppliedIndex(Path directory) {
    byte[] row = readMeta(directory, MetaKey.APPLIED);
    return row == null ? AppliedIndex.NONE : MetaRowCodec.parseApplied(row);
  }

  /** Reads a {@code meta} row of a closed store; null if it does not exist. */
  public static byte @Nullable [] readMeta(Path directory, MetaKey key) {
    Path databasePath = StoreDirectory.currentDatabase(directory).orElse(null);
    if (databasePath == null || !Files.isDirectory(databasePath)) {
      return null;
    }
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (DBOptions readOnly = new DBOptions();
        ColumnFamilyOptions plain = new ColumnFamilyOptions();
        RocksDB db =
            RocksDB.openReadOnly(
                readOnly,
                databasePath.toString(),
                List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, plain),
                    new ColumnFamilyDescriptor(ColumnFamily.META.diskName(), plain)),
                handles)) {
      try {
        return db.get(handles.get(1), key.toBytes());
      } finally {
        handles.forEach(ColumnFamilyHandle::close);
      }
    } catch (RocksDBException e) {
      throw RocksDbHandle.toStoreException("cannot read the store in " + databasePath, e);
    }
  }
}
