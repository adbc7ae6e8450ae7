package bindery.feeder.tail;

import bindery.base.InputFiles;
import bindery.feeder.FileIdentity;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** Pairs an open file channel with the device and inode of its file. The caller closes it. */
public record IdentifiedFile(FileChannel channel, FileIdentity identity) implements Closeable {
  private static final int ATTEMPTS_MAX = 5;

  /**
   * Opens the file for reading.
   *
   * @throws NoSuchFileException if it does not exist
   * @throws IOException if it is no regular file, cannot be opened, or was renamed during every
   *     attempt
   */
  public static IdentifiedFile open(Path path) throws IOException {
    InputFiles.requireRegular(path, "a lease file");
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      Optional<FileIdentity> before = FileIdentity.find(path);
      if (before.isEmpty()) {
        throw new NoSuchFileException(path.toString(), null, "no such lease file");
      }
      FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
      boolean isSameFile = false;
      try {
        // Java cannot stat a descriptor, so stat the path before and after opening.
        isSameFile = FileIdentity.find(path).equals(before);
      } finally {
        if (!isSameFile) {
          channel.close();
        }
      }
      if (isSameFile) {
        return new IdentifiedFile(channel, before.get());
      }
    }
    throw new IOException(
        path + ": the file was renamed during every attempt to open it; try again");
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
