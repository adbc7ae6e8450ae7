package bindery.raft.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the index of the entry being applied in the file {@code applying}, to detect an entry
 * that crashes the node repeatedly.
 *
 * <pre>
 * applying = index(8) times(8)   ; index 0 for none; consecutive runs that ended in this entry
 * </pre>
 *
 * <p>The file is neither fsynced nor memory-mapped. A thread that writes to a mapping on a stalled
 * disk cannot reach a safepoint, so the next garbage collection would stop every thread.
 *
 * <p>A single exit during an entry means nothing, since a process can be killed at any time.
 * Confined to the apply thread.
 */
public final class ApplyMarkerFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ApplyMarkerFile.class);
  private static final String FILE = "applying";
  private static final int BYTES = 16;
  private static final int COUNT_OFFSET = 8;

  // An interrupt would close a FileChannel.
  private final RandomAccessFile file;
  private final long interruptedIndex;
  private final long interruptedRuns;

  private ApplyMarkerFile(Path dataDirectory) throws IOException {
    ByteBuffer stored = read(dataDirectory);
    interruptedIndex = stored.getLong(0);
    interruptedRuns = interruptedIndex == 0 ? 0 : stored.getLong(COUNT_OFFSET);
    file = new RandomAccessFile(dataDirectory.resolve(FILE).toFile(), "rw");
  }

  /** Opens the file at startup. Logs an error if several runs in a row ended in one entry. */
  public static ApplyMarkerFile open(Path dataDirectory) throws IOException {
    ApplyMarkerFile marker = new ApplyMarkerFile(dataDirectory);
    if (marker.interruptedRuns > 1) {
      LOG.error(
          "event=entry-ends-node this node exited {} times in a row while applying Raft log entry"
              + " {}; give it more memory, or skip the entry on all members (bindery skip-entry)",
          marker.interruptedRuns,
          marker.interruptedIndex);
    }
    return marker;
  }

  private static ByteBuffer read(Path dataDirectory) throws IOException {
    Path path = dataDirectory.resolve(FILE);
    byte[] bytes = Files.exists(path) ? Files.readAllBytes(path) : new byte[0];
    return bytes.length < BYTES ? ByteBuffer.allocate(BYTES) : ByteBuffer.wrap(bytes);
  }

  /** Returns the entry that a stopped node was applying when it exited, or 0 if none. */
  static long readInterruptedIndex(Path dataDirectory) throws IOException {
    return read(dataDirectory).getLong(0);
  }

  public void begin(long index) {
    write(index, index == interruptedIndex ? interruptedRuns + 1 : 1);
  }

  public void end() {
    write(0, 0);
  }

  private void write(long index, long runs) {
    try {
      file.seek(0);
      file.write(ByteBuffer.allocate(BYTES).putLong(index).putLong(runs).array());
    } catch (IOException ignored) {
      // A diagnostic aid must not fail the entry. DiskMonitor reports a disk that rejects writes.
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
