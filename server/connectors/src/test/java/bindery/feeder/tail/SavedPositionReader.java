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

  /** Changes the saved device number, as if the disk had had another one before a reboot. */
  public static void changeDevice(Path file, TailerOptions options) throws Exception {
    PositionFile positionFile = new PositionFile(file, options.positionOwner(options.file()));
    SavedPosition saved = positionFile.load().orElseThrow();
    positionFile.save(saved.onDevice(saved.position().file().device() + 1));
    positionFile.markStopped();
  }
}
