package bindery.feeder.tail;

import java.nio.file.Path;

/** Reads a tailer's position file for tests in other packages. */
public final class SavedPositionReader {
  private SavedPositionReader() {}

  /** Returns the last acknowledged line; fails if no position was saved. */
  public static long line(Path file, TailerOptions options) throws Exception {
    return new PositionFile(file, options.positionOwner(options.file()))
        .load()
        .orElseThrow()
        .position()
        .line();
  }
}
