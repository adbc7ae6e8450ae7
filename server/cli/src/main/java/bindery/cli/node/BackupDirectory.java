package bindery.cli.node;

import bindery.base.DurableFiles;
import bindery.raft.storage.SnapshotFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Stores and rotates the snapshots of one cluster, in files such as {@code
 * bindery-20261226T031500Z.snapshot}. It also keeps the newest snapshot that failed verification,
 * until a later one passes. It ignores files with other names.
 *
 * <p>An open instance holds a lock that excludes other runs. Unfinished files are in a hidden
 * subdirectory, which the next run deletes if this one is killed. Not thread-safe.
 *
 * <p>Rotation uses the time in each file's name, so there is no index to lose. It skips the
 * snapshots of other clusters, in case several share the directory.
 */
final class BackupDirectory implements AutoCloseable {
  private static final DateTimeFormatter FILE_NAME =
      DateTimeFormatter.ofPattern("'bindery-'uuuuMMdd'T'HHmmss'Z.snapshot'", Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT)
          .withZone(ZoneOffset.UTC);

  private final Path directory;
  private final Path unfinished;
  private final Path unverified;
  private final FileChannel lockFile;

  private BackupDirectory(Path directory, FileChannel lockFile) {
    this.directory = directory;
    this.lockFile = lockFile;
    unfinished = directory.resolve(".bindery-unfinished");
    unverified = directory.resolve("bindery-snapshot.unverified");
  }

  /**
   * Locks a directory, and creates it with mode 0700 if it is missing.
   *
   * @throws IOException if it is not a writable directory, or another run holds the lock
   */
  static BackupDirectory open(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      DurableFiles.createDirectories(directory);
    } else if (!Files.isDirectory(directory)) {
      throw new IOException(directory + " is a file (expected a directory, because of --keep)");
    }
    FileChannel lockFile =
        FileChannel.open(
            directory.resolve(".bindery-lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE);
    try {
      if (lockFile.tryLock() == null) {
        throw inUse(directory);
      }
      return new BackupDirectory(directory, lockFile);
    } catch (IOException e) {
      lockFile.close();
      throw e;
    } catch (OverlappingFileLockException e) {
      lockFile.close();
      throw inUse(directory);
    }
  }

  private static IOException inUse(Path directory) {
    return new IOException(
        "another backup to " + directory + " is running; retry when it has finished");
  }

  /** Returns an empty file with mode 0600 to download into, and deletes any earlier one. */
  Path createUnfinishedFile() throws IOException {
    DurableFiles.delete(unfinished);
    DurableFiles.createDirectories(unfinished);
    return Files.createFile(
        unfinished.resolve("snapshot"),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }

  /** Durably gives a verified file its final name, and returns that name. Replaces no file. */
  Path add(Path verified, Instant now) throws IOException {
    Instant time = now;
    while (Files.exists(pathOf(time), LinkOption.NOFOLLOW_LINKS)) {
      time = time.plusSeconds(1);
    }
    DurableFiles.sync(verified);
    DurableFiles.move(verified, pathOf(time));
    return pathOf(time);
  }

  /**
   * Durably replaces the unverified snapshot, and returns its name, which {@code *.snapshot} does
   * not match.
   */
  Path replaceUnverified(Path download) throws IOException {
    DurableFiles.sync(download);
    DurableFiles.move(download, unverified);
    return unverified;
  }

  private Path pathOf(Instant time) {
    return directory.resolve(FILE_NAME.format(time));
  }

  /**
   * Deletes the cluster's oldest snapshots until {@code keep} remain, and the unverified one. A
   * file without a readable manifest counts as the cluster's. Returns the deleted files.
   *
   * @param latest the snapshot of this run, which is kept even if the clock was set back
   */
  List<Path> rotate(Path latest, int keep) throws IOException {
    List<Path> others = new ArrayList<>(snapshots(directory).values());
    others.remove(latest);
    Optional<String> cluster = SnapshotFile.findCluster(latest);
    others.removeIf(file -> !SnapshotFile.findCluster(file).or(() -> cluster).equals(cluster));
    List<Path> obsolete =
        new ArrayList<>(others.subList(0, Math.max(0, others.size() - (keep - 1))));
    if (Files.isRegularFile(unverified, LinkOption.NOFOLLOW_LINKS)) {
      obsolete.add(unverified);
    }
    for (Path file : obsolete) {
      Files.deleteIfExists(file);
    }
    return obsolete;
  }

  /** Returns the snapshots in a directory by the time in their names. Needs no lock. */
  static NavigableMap<Instant, Path> snapshots(Path directory) throws IOException {
    NavigableMap<Instant, Path> snapshots = new TreeMap<>();
    if (Files.isDirectory(directory) && Files.isReadable(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        files
            .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
            .forEach(file -> timeOf(file).ifPresent(time -> snapshots.put(time, file)));
      }
    }
    return snapshots;
  }

  private static Optional<Instant> timeOf(Path file) {
    try {
      return Optional.of(FILE_NAME.parse(file.getFileName().toString(), Instant::from));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  @Override
  public void close() throws IOException {
    try (lockFile) {
      DurableFiles.delete(unfinished);
    }
  }
}
