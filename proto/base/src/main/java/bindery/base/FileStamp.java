package bindery.base;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;

/**
 * The metadata by which a program notices that a file has changed: two stamps of it then differ.
 * Take the stamp before reading the file, so that a concurrent change is not missed.
 *
 * @param attributes empty if the file is missing or inaccessible, as while it is being replaced
 */
public record FileStamp(Map<String, Object> attributes) {
  /** The stamp of a missing file. */
  public static final FileStamp MISSING = new FileStamp(Map.of());

  /** Returns the current stamp of a file, or of the target of a symbolic link. */
  public static FileStamp of(Path file) {
    try {
      // Unlike the modification time, ctime also shows a restored copy and new permissions.
      return new FileStamp(Files.readAttributes(file, "unix:ctime,lastModifiedTime,size,ino"));
    } catch (IOException e) {
      return MISSING;
    }
  }

  /** Returns the time of the last change in milliseconds since 1970; 0 for a missing file. */
  public long changedMillis() {
    return attributes.get("ctime") instanceof FileTime time ? time.toMillis() : 0;
  }
}
