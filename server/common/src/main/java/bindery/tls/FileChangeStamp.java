package bindery.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Computes a stamp from file metadata, to detect changes without reading the files. */
public final class FileChangeStamp {
  private FileChangeStamp() {}

  /** Returns a string that changes when any of the files is modified or replaced. */
  public static String of(Path... files) {
    StringBuilder stamps = new StringBuilder();
    for (Path file : files) {
      stamps.append(stamp(file)).append('\n');
    }
    return stamps.toString();
  }

  // Includes ctime, so that a change of permissions counts too.
  private static String stamp(Path file) {
    try {
      return Files.readAttributes(file, "unix:ctime,lastModifiedTime,size,ino").toString();
    } catch (IOException e) {
      return e.toString(); // the file may be being replaced
    } catch (UnsupportedOperationException | IllegalArgumentException e) {
      return portableStamp(file);
    }
  }

  private static String portableStamp(Path file) {
    try {
      return Files.getLastModifiedTime(file) + " " + Files.size(file);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
