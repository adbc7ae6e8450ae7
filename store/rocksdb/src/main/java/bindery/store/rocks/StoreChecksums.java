package bindery.store.rocks;

import bindery.store.model.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Verifies the checksum of every block in a store's table files, without the block cache. Methods
 * block, and throw {@link StoreException} if a file is damaged or unreadable.
 */
public final class StoreChecksums {
  private StoreChecksums() {}

  /** Verifies a checkpoint or a closed store. */
  public static void verifyClosed(Path directory) {
    Path database =
        StoreDirectory.currentDatabase(directory)
            .orElseThrow(() -> new StoreException("there is no store in " + directory));
    try (Stream<Path> files = Files.list(database)) {
      verify(files.filter(file -> file.toString().endsWith(".sst")).toList(), () -> false);
    } catch (IOException e) {
      throw new StoreException("cannot list " + database + ": " + e, e);
    }
  }

  /**
   * Verifies the files that an open store uses now.
   *
   * @param isCancelled polled before each file, and may block to limit the rate
   */
  public static void verifyOpen(RocksDbHandle database, BooleanSupplier isCancelled) {
    verify(
        database.db().getLiveFilesMetaData().stream()
            .map(file -> Path.of(file.path(), file.fileName()))
            .toList(),
        isCancelled);
  }

  private static void verify(List<Path> files, BooleanSupplier isCancelled) {
    for (Path file : files) {
      if (isCancelled.getAsBoolean()) {
        throw new CancellationException("the verification of the store was cancelled");
      }
      try (Options options = new Options();
          SstFileReader reader = new SstFileReader(options)) {
        reader.open(file.toString());
        reader.verifyChecksum();
      } catch (RocksDBException e) {
        if (Files.exists(file)) { // otherwise a compaction has replaced it
          throw RocksDbHandle.toStoreException("cannot verify " + file, e);
        }
      }
    }
  }
}
