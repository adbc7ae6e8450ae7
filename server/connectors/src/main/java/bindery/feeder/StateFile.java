package bindery.feeder;

import bindery.base.DurableFiles;
import bindery.base.InputFiles;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A small UTF-8 text file in which a feeder keeps state across restarts. Its owner defines the
 * format. Each change is atomic and durable, and blocks on the disk.
 *
 * <p>A feeder must keep feeding when its disk fails, so the methods with a {@link FailureLog} do
 * not throw. Only one thread at a time may change the file.
 *
 * @param bytesMax the size above which the file is not read
 */
public record StateFile(Path path, int bytesMax) {
  /** Logs a failure with the owner's event, and says what it means for the operator. */
  @FunctionalInterface
  public interface FailureLog {
    void log(Path file, String reason);
  }

  /** Describes a file of at most 1 MiB. */
  public StateFile(Path path) {
    this(path, 1 << 20);
  }

  /**
   * Returns the content, or empty if there is no file.
   *
   * @throws IOException also for a pipe or a device, and as {@link InputFiles#readText} does
   */
  public Optional<String> read() throws IOException {
    InputFiles.requireRegular(path, "a feeder's state file");
    try {
      return Optional.of(InputFiles.readText(path, bytesMax, StandardCharsets.UTF_8));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /**
   * Passes the lines to a parser, if there is a file. Returns false after a failure.
   *
   * @param parser throws {@link IllegalArgumentException} for invalid content
   */
  @CanIgnoreReturnValue
  public boolean load(Consumer<List<String>> parser, FailureLog failureLog) {
    return attempt(
        () -> read().ifPresent(text -> parser.accept(text.lines().toList())), failureLog);
  }

  /** Replaces the content. After a failure, the old content may remain. */
  public void write(String text) throws IOException {
    DurableFiles.write(path, text);
  }

  /** Like {@link #write}, but returns false after a failure. */
  @CanIgnoreReturnValue
  public boolean save(String text, FailureLog failureLog) {
    return attempt(() -> write(text), failureLog);
  }

  /** Deletes the file, if it exists. */
  public void delete() throws IOException {
    DurableFiles.deleteDurably(path);
  }

  /** Like {@link #delete()}, but returns false after a failure. */
  @CanIgnoreReturnValue
  public boolean delete(FailureLog failureLog) {
    return attempt(this::delete, failureLog);
  }

  private interface Operation {
    void run() throws IOException;
  }

  private boolean attempt(Operation operation, FailureLog failureLog) {
    try {
      operation.run();
      return true;
    } catch (IOException | IllegalArgumentException e) {
      failureLog.log(path, e.toString());
      return false;
    }
  }
}
