package bindery.store.rocks;

import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import bindery.store.row.ColumnFamily;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksum of every block in a store's table files. It reads from the disk, because a
 * cached file stays intact while the disk decays. Methods block, and throw {@link StoreException}
 * if a file is damaged or unreadable.
 */
public final class StoreChecksums {
  private StoreChecksums() {}

  /** Verifies a checkpoint or a closed store. */
  public static void verifyClosed(Path directory) {
    Path database = StoreDirectory.requireDatabase(directory);
    try (Stream<Path> files = Files.list(database)) {
      files.filter(file -> file.toString().endsWith(".sst")).forEach(StoreChecksums::verify);
    } catch (IOException e) {
      throw new StoreException("cannot list " + database + ": " + e, e);
    }
  }

  /**
   * Verifies the files that an open store uses now. Afterwards, exactly the damaged column families
   * have their compaction paused.
   *
   * @param isCancelled polled before each file, and may block to limit the rate
   */
  public static void verifyOpen(RocksDbHandle database, BooleanSupplier isCancelled) {
    List<StoreDamagedException> found = new ArrayList<>();
    for (ColumnFamily family : ColumnFamily.values()) {
      Optional<StoreDamagedException> damage = findDamage(database, family, isCancelled);
      database.setCompactionPaused(family, damage.isPresent());
      damage.ifPresent(found::add);
    }
    if (!found.isEmpty()) {
      throw found.get(0);
    }
    ManifestVerifier.verifyOpen(database);
  }

  private static Optional<StoreDamagedException> findDamage(
      RocksDbHandle database, ColumnFamily family, BooleanSupplier isCancelled) {
    for (Path file : liveFiles(database, family)) {
      if (isCancelled.getAsBoolean()) {
        throw new CancellationException("the verification of the store was cancelled");
      }
      try {
        verify(file);
      } catch (StoreDamagedException e) {
        if (liveFiles(database, family).contains(file)) { // otherwise a compaction has replaced it
          return Optional.of(e);
        }
      }
    }
    return Optional.empty();
  }

  private static List<Path> liveFiles(RocksDbHandle database, ColumnFamily family) {
    return database.db().getLiveFilesMetaData().stream()
        .filter(file -> Arrays.equals(file.columnFamilyName(), family.diskName()))
        .map(file -> Path.of(file.path(), file.fileName()))
        .toList();
  }

  /** Verifies a table file through the page cache, as a compaction will read it. */
  static void verifyCached(Path file) {
    // A deleted file cannot be verified. RocksDB has it open, so the compaction can still read it.
    if (Files.exists(file)) {
      read(file, false);
    }
  }

  private static void verify(Path file) {
    try {
      read(file, true);
    } catch (StoreDamagedException e) {
      throw e;
    } catch (StoreException e) {
      read(file, false); // not every file system supports direct I/O
    }
  }

  private static void read(Path file, boolean isDirect) {
    try (Options options = new Options().setUseDirectReads(isDirect);
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      reader.verifyChecksum();
    } catch (RocksDBException e) {
      throw RocksDbHandle.toStoreException("cannot verify " + file, e);
    }
  }
}
