package bindery.simulator.kea;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Changes the real files of one simulated host, and dates them by that host's clock. It throws
 * {@link UncheckedIOException}.
 *
 * <p>Feeders recognize a file by its inode number. Some file systems reuse those numbers, which
 * would make runs differ, so a removed file only moves to a trash directory.
 */
public final class Disk {
  private final Path root;
  private final Path trash;
  private final InstantSource clock;
  private int trashFiles;

  private interface Operation<T> {
    T run() throws IOException;
  }

  public Disk(Path directory, InstantSource clock) {
    root = unchecked(() -> Files.createDirectories(directory.resolve("root")));
    trash = unchecked(() -> Files.createDirectories(directory.resolve("trash")));
    this.clock = clock;
  }

  private static <T> T unchecked(Operation<T> operation) {
    try {
      return operation.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a directory of this disk, and creates it if needed. */
  public Path directory(String name) {
    return unchecked(() -> Files.createDirectories(root.resolve(name)));
  }

  static String read(Path file) {
    return unchecked(() -> Files.readString(file));
  }

  void append(Path file, String text) {
    write(file, text, StandardOpenOption.APPEND);
  }

  /** Writes a new file, with a new inode. */
  public void replace(Path file, String text) {
    remove(file);
    write(file, text, StandardOpenOption.CREATE_NEW);
  }

  private void write(Path file, String text, StandardOpenOption mode) {
    unchecked(
        () ->
            Files.writeString(
                file, text, StandardOpenOption.CREATE, StandardOpenOption.WRITE, mode));
    unchecked(() -> Files.setLastModifiedTime(file, FileTime.from(clock.instant())));
  }

  void remove(Path file) {
    if (Files.exists(file)) {
      unchecked(() -> Files.move(file, newTrashPath()));
    }
  }

  /** Dates a file that the product has written by the host's clock, unless it has such a date. */
  public void dateIfNew(Path file) {
    long modified = file.toFile().lastModified();
    // The real time lies decades before every simulated day.
    if (modified != 0 && modified < clock.instant().minus(Duration.ofDays(365)).toEpochMilli()) {
      unchecked(() -> Files.setLastModifiedTime(file, FileTime.from(clock.instant())));
    }
  }

  public void removeFilesIn(Path directory) {
    listFiles().stream().filter(file -> file.startsWith(directory)).forEach(this::remove);
  }

  /** Cuts the last lines off a file, which keeps its inode. */
  void removeLastLines(Path file, int count) {
    List<String> lines = read(file).lines().map(line -> line + "\n").toList();
    write(
        file,
        String.join("", lines.subList(0, lines.size() - count)),
        StandardOpenOption.TRUNCATE_EXISTING);
  }

  private Path newTrashPath() {
    return trash.resolve(Integer.toString(trashFiles++));
  }

  /** Takes a snapshot, and returns the action that reverts to it. Files keep their inodes. */
  Runnable snapshot() {
    List<Runnable> restores = new ArrayList<>();
    for (Path file : listFiles()) {
      Path inode = unchecked(() -> Files.createLink(newTrashPath(), file));
      String text = read(file);
      restores.add(
          () -> {
            unchecked(() -> Files.createLink(file, inode));
            write(file, text, StandardOpenOption.TRUNCATE_EXISTING);
          });
    }
    return () -> {
      listFiles().forEach(this::remove);
      restores.forEach(Runnable::run);
    };
  }

  private List<Path> listFiles() {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.filter(Files::isRegularFile).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
