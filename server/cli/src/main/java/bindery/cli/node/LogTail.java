package bindery.cli.node;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the last error in a node's log file, so that {@code bindery dev} can print it. */
final class LogTail {
  private static final int BYTES_MAX = 64 << 10;
  // Matches the level field, not the word ERROR inside a message.
  private static final Pattern ERROR =
      Pattern.compile("Error: .*|[^{\\s]\\S* ERROR .*|\\{.*\"level\":\"ERROR\".*");

  private LogTail() {}

  /**
   * Returns the last error line; empty if the last 64 KiB contain none or cannot be read.
   *
   * @param from the byte offset to start at, such as the log's size when the node was started
   */
  static Optional<String> lastError(Path log, long from) {
    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
      long start = Math.max(Math.min(from, file.length()), file.length() - BYTES_MAX);
      byte[] tail = new byte[Math.toIntExact(file.length() - start)];
      file.seek(start);
      file.readFully(tail);
      List<String> errors =
          new String(tail, StandardCharsets.UTF_8)
              .lines()
              .filter(line -> ERROR.matcher(line).matches())
              .toList();
      return errors.isEmpty() ? Optional.empty() : Optional.of(errors.get(errors.size() - 1));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
