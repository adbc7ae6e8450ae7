package bindery.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** Reads a stopped node's data directory. The node cannot start until this is closed. */
final class StoppedDataDirectory implements AutoCloseable {
  private final Path root;
  private final DirectoryMarker marker;
  private final @Nullable FileChannel lockChannel;

  private StoppedDataDirectory(
      Path root, DirectoryMarker marker, @Nullable FileChannel lockChannel) {
    this.root = root;
    this.marker = marker;
    this.lockChannel = lockChannel;
  }

  static StoppedDataDirectory open(Path root) throws IOException {
    if (!Files.isDirectory(root)) {
      throw new IOException(root + " is not a directory (expected the data directory of a node)");
    }
    Path realPath = root.toRealPath();
    DataDirectory.claim(realPath);
    FileChannel channel = null;
    try {
      channel = lock(realPath);
      DirectoryMarker marker =
          DirectoryMarker.read(realPath)
              .orElseThrow(
                  () ->
                      new IOException(
                          realPath
                              + " has no file \"member\" that identifies its node (expected the"
                              + " data directory of a node)"));
      return new StoppedDataDirectory(realPath, marker, channel);
    } catch (IOException | RuntimeException e) {
      DataDirectory.unclaim(realPath);
      if (channel != null) {
        channel.close();
      }
      throw e;
    }
  }

  // A shared lock excludes the node's exclusive one and needs no write permission.
  private static @Nullable FileChannel lock(Path root) throws IOException {
    Path file = root.resolve("lock");
    FileChannel channel;
    try {
      channel = FileChannel.open(file, StandardOpenOption.READ);
    } catch (NoSuchFileException e) {
      return null; // no node has run on this copy of the directory
    }
    try {
      FileLock sharedLock = channel.tryLock(0, Long.MAX_VALUE, true);
      if (sharedLock == null) {
        throw DataDirectory.inUseError(root, Files.readString(file).strip());
      }
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  DirectoryMarker marker() {
    return marker;
  }

  Path path() {
    return root;
  }

  Path store() {
    return root.resolve("store");
  }

  Path candidate() {
    return root.resolve("candidate");
  }

  Path log() {
    return DataDirectory.log(root, marker);
  }

  @Override
  public void close() throws IOException {
    try {
      if (lockChannel != null) {
        lockChannel.close();
      }
    } finally {
      DataDirectory.unclaim(root);
    }
  }
}
