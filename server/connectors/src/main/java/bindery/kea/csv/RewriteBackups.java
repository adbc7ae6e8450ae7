package bindery.kea.csv;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the former lease files that Kea's command {@code lease6-write} has left. Kea renames the
 * lease file to the suffix {@code .bak} with its process ID, and never deletes that backup.
 *
 * <p>An administrator's copy can have such a name too, because Kea has the ID 1 in a container. So
 * a file does not count if the lease file begins with all its bytes. A backup by Kea can pass that
 * test, but the new lease file then already has all its rows.
 */
final class RewriteBackups {
  private static final Logger LOG = LoggerFactory.getLogger(RewriteBackups.class);
  // The upper limit of kernel.pid_max on Linux.
  private static final int PROCESS_ID_LIMIT = 1 << 22;

  private RewriteBackups() {}

  /**
   * Returns the backups that were last written at or after a time, in milliseconds since 1970,
   * oldest first. Returns none if the directory cannot be listed.
   */
  static List<Path> writtenSince(Path base, long millis) throws IOException {
    List<Path> backups = new ArrayList<>();
    for (Path sibling : listSiblings(base)) {
      if (hasBackupName(sibling, base)
          && sibling.toFile().lastModified() >= millis
          && Files.isRegularFile(sibling)
          && Files.isReadable(sibling) // like every former lease file
          && !isCopy(sibling, base)) {
        backups.add(sibling);
      }
    }
    backups.sort(Comparator.comparingLong(backup -> backup.toFile().lastModified()));
    return backups;
  }

  private static List<Path> listSiblings(Path base) throws IOException {
    Path directory = base.toAbsolutePath().resolveSibling(".");
    try (Stream<Path> siblings = Files.list(directory)) {
      return siblings.toList();
    } catch (AccessDeniedException e) {
      LOG.info(
          "cannot list {}, so the feeder may take Kea's lease6-write for a loss of leases; if you"
              + " use that command, let the feeder's user read this directory",
          directory.normalize());
      return List.of();
    }
  }

  private static boolean hasBackupName(Path sibling, Path base) {
    Matcher name =
        Pattern.compile(Pattern.quote(base.getFileName() + ".bak") + "([1-9]\\d{0,6})")
            .matcher(sibling.toFile().getName());
    return name.matches() && Integer.parseInt(name.group(1)) < PROCESS_ID_LIMIT;
  }

  /** Returns whether a lease file begins with all the bytes of a sibling. */
  static boolean isCopy(Path sibling, Path base) throws IOException {
    try {
      long firstDifference = Files.mismatch(sibling, base);
      return firstDifference == -1 || firstDifference == Files.size(sibling);
    } catch (NoSuchFileException e) {
      return false; // Kea is renaming the files right now
    }
  }
}
