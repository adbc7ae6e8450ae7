package bindery.cli.node;

import bindery.base.DurableFiles;
import bindery.raft.storage.SnapshotFile;
import bindery.raft.storage.SnapshotFile.ClusterId;
import bindery.util.Plural;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores and rotates the snapshots of one cluster, in files such as {@code
 * bindery-20261226T031500Z.snapshot}. It also keeps the newest snapshot that failed verification,
 * until a later one passes. It ignores files with other names.
 *
 * <p>An open instance holds a lock that excludes other runs. Unfinished files are in a hidden
 * subdirectory, which the next run deletes if this one is killed. Not thread-safe.
 *
 * <p>Rotation uses the time in each file's name, so there is no index to lose. It deletes only the
 * snapshots that have the name and the DUID of this cluster. Several clusters may share the
 * directory, and an empty cluster that was created by mistake has the name of the real one.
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
  private final Consumer<String> messages;

  private BackupDirectory(Path directory, FileChannel lockFile, Consumer<String> messages) {
    this.directory = directory;
    this.lockFile = lockFile;
    this.messages = messages;
    unfinished = directory.resolve(".bindery-unfinished");
    unverified = directory.resolve("bindery-snapshot.unverified");
  }

  /**
   * Locks a directory, and creates it with mode 0700 if it is missing.
   *
   * @param messages receives a line for the operator about each file that is deleted, or is not
   *     rotated
   * @throws IOException if it is not a writable directory, or another run holds the lock
   */
  static BackupDirectory open(Path directory, Consumer<String> messages) throws IOException {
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
      return new BackupDirectory(directory, lockFile, messages);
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
   * not match. One of another cluster gets that cluster's DUID in its name, so that each cluster
   * leaves at most one such file.
   */
  Path replaceUnverified(Path download) throws IOException {
    if (hasUnverified()) {
      Optional<ClusterId> previous = findCluster(unverified, problem -> {});
      if (!previous.equals(findCluster(download, problem -> {}))) {
        String duid = previous.map(cluster -> cluster.duid().octets().hex()).orElse("unknown");
        Path renamed = directory.resolve("bindery-snapshot-" + duid + ".unverified");
        DurableFiles.move(unverified, renamed);
        messages.accept(
            "Warning: renamed %s to %s, because it may be a backup of another cluster"
                .formatted(unverified, renamed));
      }
    }
    DurableFiles.sync(download);
    DurableFiles.move(download, unverified);
    return unverified;
  }

  private Path pathOf(Instant time) {
    return directory.resolve(FILE_NAME.format(time));
  }

  private boolean hasUnverified() {
    return Files.isRegularFile(unverified, LinkOption.NOFOLLOW_LINKS);
  }

  /**
   * Deletes the cluster's oldest snapshots until {@code keep} remain, and its unverified one. A
   * file whose cluster is unknown is neither deleted nor counted.
   *
   * @param latest the snapshot of this run, which is kept even if the clock was set back
   */
  void rotate(Path latest, int keep) throws IOException {
    Optional<ClusterId> own =
        findCluster(latest, problem -> messages.accept("Warning: deleted no backup: " + problem));
    if (own.isEmpty()) {
      return;
    }
    Map<ClusterId, List<Path>> byCluster = groupByCluster(latest);
    List<Path> earlier = Objects.requireNonNullElseGet(byCluster.remove(own.get()), ArrayList::new);
    byCluster.forEach((cluster, files) -> reportOtherCluster(cluster, files, own.get()));
    boolean isUnverifiedOwn = earlier.remove(unverified);
    for (Path file : earlier.subList(0, Math.max(0, earlier.size() - (keep - 1)))) {
      delete(file);
    }
    if (isUnverifiedOwn) {
      delete(unverified);
    }
  }

  /** Returns each cluster's files except the latest: the unverified one, then from the oldest. */
  private Map<ClusterId, List<Path>> groupByCluster(Path latest) throws IOException {
    List<Path> files = new ArrayList<>(snapshots(directory).values());
    files.remove(latest);
    if (hasUnverified()) {
      files.add(0, unverified);
    }
    Map<ClusterId, List<Path>> byCluster = new LinkedHashMap<>();
    for (Path file : files) {
      findCluster(file, problem -> reportUnknownCluster(file, problem))
          .ifPresent(
              cluster -> byCluster.computeIfAbsent(cluster, id -> new ArrayList<>()).add(file));
    }
    return byCluster;
  }

  private Optional<ClusterId> findCluster(Path file, Consumer<String> onProblem) {
    try {
      return Optional.of(SnapshotFile.readCluster(file, unfinished.resolve("store")));
    } catch (AccessDeniedException e) {
      onProblem.accept("permission denied: " + e.getFile());
    } catch (IOException e) {
      onProblem.accept(String.valueOf(e.getMessage()));
    }
    return Optional.empty();
  }

  private void reportUnknownCluster(Path file, String problem) {
    messages.accept(
        "Warning: kept %s, because its cluster is unknown (%s). Delete the file if you do not need it"
            .formatted(file, problem));
  }

  // Clusters with different names may share the directory on purpose, so that is no warning.
  private void reportOtherCluster(ClusterId other, List<Path> files, ClusterId own) {
    String count = Plural.of(files.size(), "backup");
    if (!other.name().equals(own.name())) {
      messages.accept("kept %s of the cluster %s".formatted(count, other.name()));
      return;
    }
    messages.accept(
        ("Warning: kept %s of another cluster with the name %s (DUID %s; this cluster has %s): %s."
                + " If this cluster was created by mistake, see"
                + " docs/recover.md#a-new-cluster-was-created-by-mistake. Otherwise delete the files"
                + " when you no longer need them")
            .formatted(
                count,
                other.name(),
                other.duid().octets().hex(),
                own.duid().octets().hex(),
                files.stream()
                    .map(file -> String.valueOf(file.getFileName()))
                    .collect(Collectors.joining(", "))));
  }

  private void delete(Path file) throws IOException {
    Files.deleteIfExists(file);
    messages.accept("deleted " + file);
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
