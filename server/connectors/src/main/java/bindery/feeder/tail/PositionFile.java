package bindery.feeder.tail;

import bindery.base.InputFiles;
import bindery.feeder.StateFile;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Optional;

/**
 * Loads and saves a tailer's position in a file. Each save is atomic and durable, so a crash leaves
 * the old or the new position. A damaged or foreign file is never overwritten, but renamed to
 * {@code FILE.aside}. The empty file {@code FILE.running} exists from the first save until a clean
 * stop. Not thread-safe.
 */
public final class PositionFile {
  private static final int BYTES_MAX = 64 << 10;

  private final StateFile file;
  private final StateFile runningMarker;
  private final SavedPosition.Owner owner;
  private boolean hasSaved;

  PositionFile(Path file, SavedPosition.Owner owner) {
    this.file = new StateFile(file.toAbsolutePath(), BYTES_MAX);
    runningMarker = new StateFile(Path.of(this.file.path() + ".running"));
    this.owner = owner;
  }

  /**
   * Returns the saved position, or empty if there is none.
   *
   * @throws UnusablePositionException if the file is damaged or belongs to another tailer; it has
   *     then been renamed
   */
  Optional<SavedPosition> load() throws IOException, UnusablePositionException {
    try {
      Optional<SavedPosition> saved = read(file);
      if (saved.isPresent() && !saved.get().owner().equals(owner)) {
        throw new UnusablePositionException(
            "the position file belongs to " + saved.get().owner() + " (expected " + owner + ")");
      }
      return saved;
    } catch (UnusablePositionException e) {
      Path aside = Path.of(file.path() + ".aside");
      Files.move(file.path(), aside, StandardCopyOption.REPLACE_EXISTING);
      throw new UnusablePositionException(
          file.path() + ": " + e.getMessage() + "; renamed it to " + aside, e);
    }
  }

  /** Returns the lease file that a position file belongs to; empty if it cannot be read. */
  public static Optional<Path> leaseFileOf(Path file) {
    try {
      return read(new StateFile(file, BYTES_MAX)).map(saved -> Path.of(saved.owner().file()));
    } catch (IOException | UnusablePositionException e) {
      return Optional.empty();
    }
  }

  private static Optional<SavedPosition> read(StateFile file)
      throws IOException, UnusablePositionException {
    // Also keeps a device such as /dev/null from being renamed.
    InputFiles.requireRegular(file.path(), "a position file");
    try {
      Optional<String> text = file.read();
      return text.isEmpty() ? Optional.empty() : Optional.of(SavedPosition.parse(text.get()));
    } catch (InputFiles.TooLargeException e) {
      throw new UnusablePositionException(
          "not a position file (expected at most " + BYTES_MAX + " bytes)", e);
    } catch (CharacterCodingException e) {
      throw new UnusablePositionException("not a position file (expected UTF-8)", e);
    }
  }

  /** Durably replaces the saved position. After a failure, the old one may remain. */
  void save(SavedPosition position) throws IOException {
    if (!hasSaved) {
      runningMarker.write("");
      hasSaved = true;
    }
    file.write(position.format());
  }

  /**
   * Returns true if the run that saved the position did not stop cleanly. Call it before a save.
   */
  boolean isFromCrashedRun() {
    return Files.exists(runningMarker.path());
  }

  /** Records a clean stop. A position of an earlier run keeps that run's marker. */
  void markStopped() {
    if (hasSaved) {
      var unused =
          runningMarker.path().toFile().delete(); // a marker that stays only suggests a crash
    }
  }

  /** Returns when the position was saved, or 1970 if that is unknown. */
  Instant savedAt() {
    return Instant.ofEpochMilli(file.path().toFile().lastModified());
  }

  /** Deletes the saved position, so that the next start runs a full resync. */
  void delete() throws IOException {
    file.delete();
  }
}
