package bindery.raft.storage;

import bindery.base.DurableFiles;
import bindery.util.Plural;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves disk space in the file {@code reserve}, and frees it on a fatal error so that Ratis can
 * still write its term and vote.
 *
 * <p>On a full disk Ratis replaces them with an empty file, and a member that has forgotten its
 * vote must not vote again. A node therefore neither starts nor runs with less than {@link
 * #FREE_BYTES_MIN} free.
 */
public final class DiskReserve {
  public static final long FREE_BYTES_MIN = 8 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(DiskReserve.class);
  private static final int RESERVE_BYTES = 1 << 20;

  private final Path dataDirectory;
  private final Path file;

  public DiskReserve(Path dataDirectory) {
    this.dataDirectory = dataDirectory;
    file = dataDirectory.resolve("reserve");
  }

  /** Creates the reserve file unless it exists. Throws if too little space is free. */
  public void allocate() throws IOException {
    long free = Files.getFileStore(dataDirectory).getUsableSpace();
    if (free < FREE_BYTES_MIN) {
      throw new IOException(lowSpaceMessage(dataDirectory, free));
    }
    if (Files.exists(file) && Files.size(file) == RESERVE_BYTES) {
      return;
    }
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer zeros = ByteBuffer.allocate(RESERVE_BYTES);
      DurableFiles.writeFully(channel, zeros);
      channel.force(true);
    }
  }

  public static String lowSpaceMessage(Path dataDirectory, long free) {
    return String.format(
        "the disk of the data directory %s has only %s free (expected at least %s); free disk"
            + " space, then start this node again",
        dataDirectory, Plural.of(free, "byte"), FREE_BYTES_MIN);
  }

  /** Deletes the reserve file if it exists. Thread-safe. */
  public void release() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn(
          "event=reserve-kept cannot delete the reserve file to free disk space: {}; this"
              + " file holds back space so that the node can still save its Raft vote on a full"
              + " disk; free disk space",
          e.toString());
    }
  }
}
