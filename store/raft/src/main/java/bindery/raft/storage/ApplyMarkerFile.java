package bindery.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the index of the entry being applied in the memory-mapped file {@code applying}, to
 * detect an entry that crashes the node repeatedly.
 *
 * <pre>
 * applying = index(8) times(8)   ; index 0 for none; consecutive runs that ended in this entry
 * </pre>
 *
 * <p>The mapping makes recording almost free. A single exit during an entry means nothing, since a
 * process can be killed at any time. Confined to the apply thread.
 */
public final class ApplyMarkerFile {
  private static final Logger LOG = LoggerFactory.getLogger(ApplyMarkerFile.class);
  private static final String FILE = "applying";
  private static final int BYTES = 16;
  private static final int COUNT_OFFSET = 8;

  private final MappedByteBuffer buffer;
  private final long interruptedIndex;
  private final long interruptedRuns;

  private ApplyMarkerFile(MappedByteBuffer buffer) {
    this.buffer = buffer;
    interruptedIndex = buffer.getLong(0);
    interruptedRuns = interruptedIndex == 0 ? 0 : buffer.getLong(COUNT_OFFSET);
  }

  /** Opens the file at startup. Logs an error if several runs in a row ended in one entry. */
  public static ApplyMarkerFile open(Path dataDirectory) throws IOException {
    ApplyMarkerFile marker = new ApplyMarkerFile(map(dataDirectory));
    if (marker.interruptedRuns > 1) {
      LOG.error(
          "event=entry-ends-node this node exited {} times in a row while applying Raft log entry"
              + " {}; give it more memory, or skip the entry on all members (bindery skip-entry)",
          marker.interruptedRuns,
          marker.interruptedIndex);
    }
    return marker;
  }

  private static MappedByteBuffer map(Path dataDirectory) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            dataDirectory.resolve(FILE),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE)) {
      return file.map(FileChannel.MapMode.READ_WRITE, 0, BYTES);
    }
  }

  /** Returns the entry that a stopped node was applying when it exited, or 0 if none. */
  static long readInterruptedIndex(Path dataDirectory) throws IOException {
    Path file = dataDirectory.resolve(FILE);
    byte[] bytes = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    return bytes.length < BYTES ? 0 : ByteBuffer.wrap(bytes).getLong();
  }

  public void begin(long index) {
    buffer.putLong(COUNT_OFFSET, index == interruptedIndex ? interruptedRuns + 1 : 1);
    buffer.putLong(0, index);
  }

  public void end() {
    buffer.putLong(0, 0);
  }
}
