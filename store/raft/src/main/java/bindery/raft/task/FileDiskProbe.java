package bindery.raft.task;

import bindery.base.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** Tests a disk by overwriting and fsyncing one small file in a directory. Not thread-safe. */
public final class FileDiskProbe implements DiskProbe {
  // The block size of most file systems.
  private static final int BLOCK_BYTES = 4_096;

  private final Path file;
  private @Nullable FileStore fileStore; // cached: the lookup scans all mounts

  public FileDiskProbe(Path directory) {
    file = directory.resolve("probe");
  }

  @Override
  public void writeAndSync() throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
      DurableFiles.writeFully(channel, block);
      channel.force(false);
    }
  }

  @Override
  public long usableBytes() throws IOException {
    FileStore cached = fileStore;
    if (cached == null) {
      cached = Files.getFileStore(file);
      fileStore = cached;
    }
    return cached.getUsableSpace();
  }
}
