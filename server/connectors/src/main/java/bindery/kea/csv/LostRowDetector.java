package bindery.kea.csv;

import bindery.feeder.FilePosition;
import bindery.feeder.LineReader;
import bindery.feeder.tail.IdentifiedFile;
import bindery.feeder.tail.OverwriteDetector;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * Detects that Kea's lease file has lost its last rows. Kea does not sync that file, so a power cut
 * can remove rows that a feeder has already read. Kea itself never removes a row from a file: a
 * cleanup and {@code lease6-write} create a new one.
 */
final class LostRowDetector {
  private static final List<String> CLEANUP_SUFFIXES = List.of(".1", ".2", ".completed");

  private LostRowDetector() {}

  /** Returns true if this is still the file that had the row at that time, and now lacks it. */
  static boolean hasLost(Path file, FilePosition row, Instant readAt) throws IOException {
    try (IdentifiedFile opened = IdentifiedFile.open(file)) {
      // The device number can change at a reboot.
      return opened.identity().inode() == row.file().inode()
          && !new OverwriteDetector(opened.channel()).contains(OverwriteDetector.Entry.before(row))
          && !isCleanedUpSince(file, readAt)
          && !containsElsewhere(opened, row);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  // After two cleanups, the new lease file can have the inode number of the old one.
  private static boolean isCleanedUpSince(Path file, Instant time) {
    return CLEANUP_SUFFIXES.stream()
        .map(suffix -> LeaseFileSet.withSuffix(file, suffix).toFile())
        .anyMatch(other -> other.lastModified() > time.toEpochMilli());
  }

  // The row moves if an administrator deletes an earlier one in an editor.
  private static boolean containsElsewhere(IdentifiedFile file, FilePosition row)
      throws IOException {
    try (LineReader lines = new LineReader(Channels.newInputStream(file.channel()))) {
      var unusedHeader = lines.nextComplete();
      while (lines.nextComplete()) {
        if (lines.lineBytes() == row.rowBytes()
            && lines.position(row.file()).rowCrc() == row.rowCrc()) {
          return true;
        }
      }
    }
    return false;
  }
}
