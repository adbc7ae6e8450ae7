package bindery.store.rocks;

import bindery.base.DirectReader;
import bindery.base.DurableFiles;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Locks the store's directory and tracks which RocksDB database inside it is current.
 *
 * <pre>
 * DIR/generation          the name of the current database directory, then a newline
 * DIR/rows-0000000001/    one RocksDB database
 * DIR/lock                locked by the process that has the store open
 * </pre>
 *
 * <p>The pointer file is replaced by a rename, so after a crash either the old or the new database
 * is current. Any other {@code rows-*} is a leftover and is deleted at the next start. A checkpoint
 * has the same layout; its pointer is written last, so an interrupted checkpoint is not a valid
 * store.
 */
public final class StoreDirectory implements AutoCloseable {
  private static final String POINTER = "generation";
  private static final String LOCK = "lock";
  private static final Pattern DATABASE_NAME = Pattern.compile("rows-([0-9]{10})");

  // Bindings are personal data.
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  private final Path directory;
  private final FileChannel lockChannel;
  private final FileLock lock;

  private StoreDirectory(Path directory, FileChannel lockChannel, FileLock lock) {
    this.directory = directory;
    this.lockChannel = lockChannel;
    this.lock = lock;
  }

  /**
   * Creates the directory if necessary and locks it.
   *
   * @throws StoreException if this or another process already has it open
   */
  public static StoreDirectory open(Path directory) {
    try {
      Files.createDirectories(directory, OWNER_ONLY);
      FileChannel channel =
          FileChannel.open(
              directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      FileLock acquired = tryLock(channel);
      if (acquired == null) {
        channel.close();
        throw new StoreException(
            "the store in " + directory + " is already in use; stop the process that has it open");
      }
      return new StoreDirectory(directory, channel, acquired);
    } catch (IOException e) {
      throw new StoreException("cannot open the store directory " + directory + ": " + e, e);
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null; // held by this process
    }
  }

  /**
   * Returns the directory of the current database; empty if there is no store yet. Takes no lock.
   *
   * @throws StoreException if a database exists but none is marked as current
   */
  public static Optional<Path> currentDatabase(Path directory) {
    try {
      String name =
          Files.readString(directory.resolve(POINTER), StandardCharsets.ISO_8859_1).strip();
      if (!DATABASE_NAME.matcher(name).matches()) {
        throw new StoreDamagedException(
            "corrupt file %s: it contains \"%s\" (expected rows-NNNNNNNNNN)"
                .formatted(directory.resolve(POINTER), name));
      }
      return Optional.of(directory.resolve(name));
    } catch (NoSuchFileException e) {
      List<Path> databases = listDatabases(directory);
      if (!databases.isEmpty()) {
        throw new StoreException(
            String.format(
                "the store in %s is an incomplete copy: it has %s but no file named %s; delete the"
                    + " directory and copy it again",
                directory, databases.get(0).getFileName(), POINTER));
      }
      return Optional.empty();
    } catch (IOException e) {
      throw new StoreException("cannot read " + directory.resolve(POINTER) + ": " + e, e);
    }
  }

  public static Path requireDatabase(Path directory) {
    return currentDatabase(directory)
        .orElseThrow(() -> new StoreException("there is no store in " + directory));
  }

  public static Path firstDatabase(Path directory) {
    return directory.resolve(databaseName(1));
  }

  private static String databaseName(long number) {
    return String.format("rows-%010d", number);
  }

  /**
   * Creates a directory that only its owner can access.
   *
   * @throws StoreException if it exists or cannot be created
   */
  public static void createPrivate(Path directory) {
    try {
      Files.createDirectory(directory, OWNER_ONLY);
    } catch (IOException e) {
      throw new StoreException("cannot create the directory " + directory + ": " + e, e);
    }
  }

  public Path nextDatabase() {
    long highest = 0;
    for (Path database : listDatabases(directory)) {
      highest = Math.max(highest, Long.parseLong(database.getFileName().toString().substring(5)));
    }
    return directory.resolve(databaseName(highest + 1));
  }

  /** Durably marks a database as the current one. */
  public static void setCurrent(Path directory, Path database) {
    try {
      DurableFiles.write(directory.resolve(POINTER), database.getFileName() + "\n");
    } catch (IOException e) {
      throw new StoreException("cannot write " + directory.resolve(POINTER) + ": " + e, e);
    }
  }

  /** Rewrites the pointer file unless it names this database, and then reports its path. */
  public void repairPointer(Path database, Consumer<Path> onRewritten) throws IOException {
    Path file = directory.resolve(POINTER);
    if (!DirectReader.hasContent(file, database.getFileName() + "\n")) {
      setCurrent(directory, database);
      onRewritten.accept(file);
    }
  }

  /** Durably moves a directory within one file system. */
  public static void move(Path from, Path to) {
    try {
      DurableFiles.move(from, to);
    } catch (IOException e) {
      throw new StoreException("cannot move " + from + " to " + to + ": " + e, e);
    }
  }

  public void deleteDatabasesExcept(Path current) {
    for (Path database : listDatabases(directory)) {
      if (!database.getFileName().equals(current.getFileName())) {
        delete(database);
      }
    }
  }

  private static List<Path> listDatabases(Path directory) {
    List<Path> found = new ArrayList<>();
    if (!Files.isDirectory(directory)) {
      return found;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "rows-*")) {
      for (Path entry : entries) {
        if (DATABASE_NAME.matcher(entry.getFileName().toString()).matches()) {
          found.add(entry);
        }
      }
    } catch (IOException e) {
      throw new StoreException("cannot list " + directory + ": " + e, e);
    }
    return found;
  }

  public static void delete(Path target) {
    try {
      DurableFiles.delete(target);
    } catch (IOException e) {
      throw new StoreException("cannot delete " + target + ": " + e, e);
    }
  }

  /** Returns the total size of the files below {@code target}, ignoring any that disappear. */
  public static long sizeBytes(Path target) {
    long[] total = {0};
    try {
      Files.walkFileTree(
          target,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              total[0] += attributes.size();
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
              return ignoreIfMissing(e);
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException e)
                throws IOException {
              return e == null ? FileVisitResult.CONTINUE : ignoreIfMissing(e);
            }
          });
      return total[0];
    } catch (IOException e) {
      throw new StoreException("cannot determine the size of " + target + ": " + e, e);
    }
  }

  private static FileVisitResult ignoreIfMissing(IOException e) throws IOException {
    if (e instanceof NoSuchFileException) {
      return FileVisitResult.CONTINUE; // deleted by a concurrent compaction
    }
    throw e;
  }

  @Override
  public void close() {
    try {
      lock.release();
      lockChannel.close();
    } catch (IOException e) {
      throw new StoreException("cannot unlock " + directory + ": " + e, e);
    }
  }
}
