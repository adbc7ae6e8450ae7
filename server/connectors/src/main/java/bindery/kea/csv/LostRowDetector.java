package bindery.kea.csv;

import bindery.feeder.FilePosition;
import bindery.feeder.LineReader;
import bindery.feeder.tail.IdentifiedFile;
import bindery.feeder.tail.OverwriteDetector;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;

/**
 * Detects that Kea's lease file has lost its last rows. Kea does not sync that file, so a power cut
 * can remove rows that a feeder has already read. Kea itself never removes a row from a file: a
 * cleanup and {@code lease6-write} create a new one.
 *
 * <p>An administrator can change rows in an editor, delete a lease or empty the file. So unless the
 * feeder has crashed too, the file must be {@value #ROWS_MIN} rows shorter, and still have a row.
 *
 * <p>Kea does not sync the output of a cleanup either. A power cut can empty it, which loses the
 * rows of all earlier files.
 */
final class LostRowDetector {
  private static final int ROWS_MIN = 3;

  private LostRowDetector() {}

  /** Returns true if the file had the row at that time, and Kea has lost it since. */
  static boolean hasLost(Path file, FilePosition row, Instant readAt, boolean hasCrashed)
      throws IOException {
    if (hasCrashed && isCleanupOutputEmpty(file)) {
      return !hasRow(file, row) && !hasRow(LeaseFileSet.withSuffix(file, ".1"), row);
    }
    try (IdentifiedFile opened = IdentifiedFile.open(file)) {
      // The device number can change at a reboot.
      if (opened.identity().inode() != row.file().inode()
          || hasAtItsOffset(opened, row)
          || isReplacedSince(file, row, readAt)) {
        return false;
      }
      LineReader lines = new LineReader(Channels.newInputStream(opened.channel()));
      return !findMoved(lines, row)
          && (hasCrashed
              || (lines.lineNumber() > 1 && row.line() - lines.lineNumber() >= ROWS_MIN));
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  // Kea adds a header to an empty file when it starts, so the file's time shows no cleanup.
  private static boolean isCleanupOutputEmpty(Path file) throws IOException {
    if (Files.exists(LeaseFileSet.withSuffix(file, ".completed"))) {
      return false;
    }
    try (LineReader lines =
        new LineReader(Files.newInputStream(LeaseFileSet.withSuffix(file, ".2")))) {
      var unusedHeader = lines.nextComplete();
      return !lines.nextComplete();
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  private static boolean hasRow(Path file, FilePosition row) throws IOException {
    try (LineReader lines = new LineReader(Files.newInputStream(file))) {
      return findMoved(lines, row);
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  // After two cleanups or rewrites, the new lease file can have the inode number of the old one.
  private static boolean isReplacedSince(Path file, FilePosition row, Instant time)
      throws IOException {
    if (LeaseFileSet.lastCleanupMillis(file) > time.toEpochMilli()) {
      return true;
    }
    for (Path backup : RewriteBackups.writtenSince(file, time.toEpochMilli() + 1)) {
      try (IdentifiedFile opened = IdentifiedFile.open(backup)) {
        // A file with the row is an administrator's copy. Kea's rename would have kept the inode.
        if (!hasAtItsOffset(opened, row)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean hasAtItsOffset(IdentifiedFile file, FilePosition row) throws IOException {
    return new OverwriteDetector(file.channel()).contains(OverwriteDetector.Entry.before(row));
  }

  /** Reads until it finds the row, which moves if an administrator deletes an earlier one. */
  private static boolean findMoved(LineReader lines, FilePosition row) throws IOException {
    var unusedHeader = lines.nextComplete();
    while (lines.nextComplete()) {
      if (lines.lineBytes() == row.rowBytes()
          && lines.position(row.file()).rowCrc() == row.rowCrc()) {
        return true;
      }
    }
    return false;
  }
}
