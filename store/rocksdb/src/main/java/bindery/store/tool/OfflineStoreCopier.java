package bindery.store.tool;

import bindery.base.DurableFiles;
import bindery.store.rocks.StoreCheckpoints;
import bindery.store.rocks.StoreDirectory;
import bindery.store.row.MetaKey;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Copies the files of a closed store without opening it, because opening would modify it.
 *
 * <p>Copies bytes instead of making hard links, so the copy can be on another disk and shares
 * nothing with the original. Blocks while it reads the whole store.
 */
public final class OfflineStoreCopier {
  private OfflineStoreCopier() {}

  /**
   * Returns the size of the files that {@link #copy} would copy, or 0 if there is no store.
   *
   * @throws StoreException if measuring fails or no database is marked as current
   */
  public static long sizeBytes(Path store) {
    return StoreDirectory.currentDatabase(store).map(StoreDirectory::sizeBytes).orElse(0L);
  }

  /** Returns true if the node stopped between two writes of the first unapplied entry. */
  public static boolean hasPartialEntry(Path store) {
    return StoreCheckpoints.readMeta(store, MetaKey.PART) != null;
  }

  /**
   * Copies the store's current database. The copy is durable on return.
   *
   * @param target must not exist; unusable after a failure
   * @throws IOException if there is no store, it is open, or the disk fails
   * @throws StoreException if no database is marked as current
   */
  public static void copy(Path store, Path target) throws IOException {
    copy(store, target, bytes -> {});
  }

  /** Like {@link #copy(Path, Path)}, and reports the bytes copied so far after each file. */
  public static void copy(Path store, Path target, LongConsumer onProgress) throws IOException {
    Path databasePath =
        StoreDirectory.currentDatabase(store)
            .orElseThrow(() -> new IOException("there is no store in " + store));
    try (FileChannel channel = openLockFile(store)) {
      FileLock lock = channel == null ? null : tryLock(channel);
      if (channel != null && lock == null) {
        throw new IOException(
            "the store in " + store + " is in use; stop the process that has it open");
      }
      StoreDirectory.createPrivate(target);
      Path copy = StoreDirectory.firstDatabase(target);
      StoreDirectory.createPrivate(copy);
      long copiedBytes = 0;
      for (Path file : listFiles(databasePath)) {
        Path to = copy.resolve(file.getFileName().toString());
        Files.copy(file, to);
        DurableFiles.sync(to);
        copiedBytes += Files.size(to);
        onProgress.accept(copiedBytes);
      }
      DurableFiles.sync(copy);
      StoreDirectory.setCurrent(target, copy);
    }
  }

  // A checkpoint has no lock file, because it was never opened.
  private static @Nullable FileChannel openLockFile(Path store) throws IOException {
    try {
      return FileChannel.open(store.resolve("lock"), StandardOpenOption.READ);
    } catch (NoSuchFileException e) {
      return null;
    }
  }

  // A shared lock needs no write permission.
  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock(0, Long.MAX_VALUE, true);
    } catch (OverlappingFileLockException e) {
      return null; // this process has it open
    }
  }

  private static List<Path> listFiles(Path databasePath) throws IOException {

    try (Stream<Path> all = Files.list(databasePath)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
