package bindery.base;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Replaces and fsyncs files in a crash-safe way, and creates owner-only directories. */
public final class DurableFiles {
  private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  private DurableFiles() {}

  /** Creates a directory and any missing parents, with mode 0700. */
  public static void createDirectories(Path directory) throws IOException {
    Files.createDirectories(directory, OWNER_ONLY);
  }

  /** Replaces a file's content atomically and durably. */
  public static void write(Path file, String text) throws IOException {
    write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces a file atomically and durably. */
  public static void write(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.write(temporary, content);
    sync(temporary);
    move(temporary, file);
  }

  /** Writes all remaining bytes. The caller fsyncs the file. */
  public static void writeFully(FileChannel channel, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      if (channel.write(bytes) == 0) {
        throw new IOException("nothing was written");
      }
    }
  }

  /** Renames atomically and durably within one file system, replacing the target. */
  public static void move(Path from, Path to) throws IOException {
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    sync(Objects.requireNonNull(to.toAbsolutePath().getParent()));
  }

  /** Fsyncs a file or directory. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Fsyncs a directory and all directories below it. */
  public static void syncDirectories(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.filter(Files::isDirectory).toList()) {
        sync(path);
      }
    }
  }

  /** Deletes a file or directory tree, if it exists. */
  public static void delete(Path target) throws IOException {
    if (!Files.exists(target)) {
      return;
    }
    try (Stream<Path> all = Files.walk(target)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    }
  }

  /** Deletes a file, if it exists, and fsyncs its directory. */
  public static void deleteDurably(Path file) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (Files.deleteIfExists(file) && directory != null) {
      sync(directory);
    }
  }

  /** Returns whether a directory is empty or missing. */
  public static boolean isEmpty(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return true;
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.findAny().isEmpty();
    }
  }
}
