package bindery.feeder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a file by device and inode, which a rename does not change. The inode of a deleted
 * file may be reused once no process has it open.
 */
public record FileIdentity(long device, long inode) {
  public static Optional<FileIdentity> find(Path path) throws IOException {
    try {
      Map<String, Object> attributes = Files.readAttributes(path, "unix:dev,ino");
      return Optional.of(
          new FileIdentity(number(attributes.get("dev")), number(attributes.get("ino"))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private static long number(@Nullable Object attribute) {
    if (attribute instanceof Number number) {
      return number.longValue();
    }
    throw new IllegalStateException("the file system does not provide device and inode numbers");
  }

  @Override
  public String toString() {
    return "inode " + inode + " of device " + device;
  }
}
