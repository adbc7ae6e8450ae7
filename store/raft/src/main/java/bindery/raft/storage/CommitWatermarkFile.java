package bindery.raft.storage;

import bindery.base.BackgroundRunner;
import bindery.base.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists a recent commit index in the file {@code reach}, so that a starting node detects a
 * truncated Raft log, and can apply the committed entries without a leader.
 *
 * <pre>
 * reach = index(8) crc32c(4)    ; a committed entry that was on this disk, and its checksum
 * </pre>
 *
 * <p>Written once a second if the index has grown, on a dedicated thread that may stall with the
 * disk.
 */
public final class CommitWatermarkFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CommitWatermarkFile.class);
  private static final String FILE = "reach";
  private static final int BYTES = Long.BYTES + Integer.BYTES;
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final Path file;
  private final LongSupplier committed;
  private final BackgroundRunner runner;
  private long writtenIndex; // the runner's thread only

  /**
   * Creates the writer without starting it.
   *
   * @param committed supplies the last committed entry on this node's disk, or -1
   */
  public CommitWatermarkFile(Path dataDirectory, String node, LongSupplier committed) {
    file = dataDirectory.resolve(FILE);
    this.committed = committed;
    runner = new BackgroundRunner("raft-reach-" + node);
  }

  public void start() {
    runner.repeat("commit-watermark", INTERVAL, INTERVAL, this::writeIfAdvanced);
  }

  private void writeIfAdvanced() {
    long index = committed.getAsLong();
    if (index <= writtenIndex) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).putLong(index).putInt(checksum(index)).flip();
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      DurableFiles.writeFully(channel, bytes);
      channel.force(false);
      writtenIndex = index;
    } catch (IOException | RuntimeException e) {
      // The disk monitor reports disk problems.
      LOG.debug(
          "event=log_reach_unwritten {}: {}; cannot update this file, which records the commit"
              + " index for the next start",
          file,
          e.toString());
    }
  }

  private static int checksum(long index) {
    CRC32C checksum = new CRC32C();
    checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(index).flip());
    return (int) checksum.getValue();
  }

  /** Deletes the watermark of a stopped node whose log is discarded. */
  public static void delete(Path dataDirectory) throws IOException {
    Files.deleteIfExists(dataDirectory.resolve(FILE));
  }

  /** Reads the watermark of a stopped node; -1 if it is missing or damaged. */
  public static long read(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(FILE);
    if (!Files.exists(file)) {
      return -1;
    }
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
    if (bytes.remaining() == BYTES) {
      long index = bytes.getLong();
      if (bytes.getInt() == checksum(index)) {
        return index;
      }
    }
    LOG.warn(
        "event=log_reach_damaged the commit watermark file {} is damaged; ignoring it until"
            + " it is rewritten; recent updates are applied only when there is a leader; no"
            + " action is needed",
        file);
    return -1;
  }

  @Override
  public void close() {
    runner.close();
  }
}
