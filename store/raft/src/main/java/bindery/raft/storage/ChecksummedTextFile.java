package bindery.raft.storage;

import bindery.base.DirectReader;
import bindery.base.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * Reads and writes small text files whose last line is a CRC32C of the preceding lines.
 *
 * <pre>
 * File := (line LF)* "crc32c " 8 hexadecimal digits LF       of all bytes before that line
 *
 * n1 8d3f0000000000000000000000000000
 * crc32c 5f0a93c1
 * </pre>
 */
final class ChecksummedTextFile {
  private static final String CHECKSUM_PREFIX = "crc32c ";

  private ChecksummedTextFile() {}

  /** Replaces the file atomically and durably. */
  static void write(Path file, String lines) throws IOException {
    DurableFiles.write(file, withChecksum(lines));
  }

  /**
   * Rewrites the file unless the disk has these lines. A missing file counts as having no lines.
   */
  static void repair(Path file, String lines, Consumer<Path> onRewritten) throws IOException {
    boolean isUnused = lines.isEmpty() && Files.notExists(file);
    if (!isUnused && !DirectReader.hasContent(file, withChecksum(lines))) {
      write(file, lines);
      onRewritten.accept(file);
    }
  }

  private static String withChecksum(String lines) {
    return lines + CHECKSUM_PREFIX + crc(lines) + "\n";
  }

  /**
   * Returns the content without the checksum line.
   *
   * @throws NoSuchFileException if the file does not exist
   * @throws IOException if it is unreadable or the checksum does not match; the message gives the
   *     remedy
   */
  static String read(Path file) throws IOException {
    // Read as Latin-1, so that invalid UTF-8 fails the checksum instead of the decoder.
    String text = Files.readString(file, StandardCharsets.ISO_8859_1);
    int checksumStart = text.lastIndexOf(CHECKSUM_PREFIX);
    String lines = checksumStart < 0 ? "" : text.substring(0, checksumStart);
    String utf8 = new String(lines.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    if (checksumStart < 0
        || !text.substring(checksumStart).equals(CHECKSUM_PREFIX + crc(utf8) + "\n")) {
      throw new IOException(
          "corrupt file "
              + file
              + ": the checksum is missing or wrong (expected a last line with "
              + CHECKSUM_PREFIX
              + "and the checksum of the other lines, as written by this node)"
              + DirectoryMarker.REMEDY);
    }
    return utf8;
  }

  private static String crc(String lines) {
    CRC32C crc = new CRC32C();
    crc.update(lines.getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
