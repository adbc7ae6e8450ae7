package bindery.feeder.tail;

import bindery.feeder.FilePosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Detects that an append-only file was overwritten in place, by reading known entries again.
 *
 * <p>Each check verifies the entry last read, and that of the previous check. The first alone is
 * not enough, because the reader may already have taken it from the new content. Not thread-safe;
 * the caller owns the channel, whose position does not change.
 */
public final class OverwriteDetector {
  private static final int CHUNK_BYTES = 64 << 10;

  private final FileChannel channel;
  private @Nullable Entry verified;
  private long verifiedSize;

  /**
   * Identifies the bytes of a row or declaration that was read.
   *
   * @param end the offset after its last byte
   * @param line the number of its last line
   * @param crc the CRC-32 of its bytes
   */
  public record Entry(long end, long line, long bytes, int crc) {
    public static Entry before(FilePosition position) {
      return new Entry(position.offset(), position.line(), position.rowBytes(), position.rowCrc());
    }
  }

  public OverwriteDetector(FileChannel channel) {
    this.channel = channel;
  }

  /**
   * Returns an entry that has changed since it was read, or empty if the file has only grown.
   *
   * @param latest the entry last read
   */
  public Optional<Entry> findChanged(Entry latest) throws IOException {
    long size = channel.size();
    if (size == verifiedSize && latest.equals(verified)) {
      return Optional.empty();
    }
    if (verified != null && !contains(verified)) {
      return Optional.of(verified);
    }
    if (!contains(latest)) {
      return Optional.of(latest);
    }
    verified = latest;
    verifiedSize = size;
    return Optional.empty();
  }

  /** Returns true if the file still has this entry at its offset. */
  public boolean contains(Entry entry) throws IOException {
    CRC32 crc = new CRC32();
    ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, entry.bytes()));
    long offset = entry.end() - entry.bytes();
    while (offset < entry.end()) {
      chunk.clear().limit((int) Math.min(chunk.capacity(), entry.end() - offset));
      if (channel.read(chunk, offset) <= 0) {
        return false;
      }
      offset += chunk.position();
      crc.update(chunk.flip());
    }
    return (int) crc.getValue() == entry.crc();
  }
}
