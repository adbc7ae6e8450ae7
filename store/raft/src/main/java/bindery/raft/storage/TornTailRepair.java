package bindery.raft.storage;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Truncates a partial write that a power cut left at the end of the open log segment.
 *
 * <pre>
 * segment := "RaftLog1" frame... zero...
 * frame   := length(varint) entry(length) crc32c(4)     over length and entry
 *
 * 05 0a03666f6f 5a4d4a60    an entry of 5 bytes
 * </pre>
 *
 * <p>Segments are preallocated with zeros, and the sectors of a pending write can reach the disk in
 * any order. Such a write was never acknowledged, so it is safe to cut off; Ratis would refuse to
 * start. It is recognized by a sector of zeros, or by a last entry that extends past the file. Any
 * other unreadable data is damage to entries that may have been acknowledged.
 *
 * <p>Damage that happens to look like a partial write is truncated too.
 */
final class TornTailRepair {
  private static final Logger LOG = LoggerFactory.getLogger(TornTailRepair.class);
  private static final int HEADER_BYTES = 8;
  private static final int SECTOR_BYTES = 512;
  private static final int CHECKSUM_BYTES = 4;
  private static final int VARINT_BYTES_MAX = 5;
  private static final int UNREADABLE = -1;

  private final byte[] bytes;
  private final int entryBytesMax;

  private TornTailRepair(byte[] bytes, int entryBytesMax) {
    this.bytes = bytes;
    this.entryBytesMax = entryBytesMax;
  }

  /** Describes a torn tail that follows {@code entries} intact entries. */
  record Tear(Path segment, int offset, int written, int entries) {
    void truncate() throws IOException {
      LOG.warn(
          "event=log-tail-torn truncating the Raft log segment {} at byte {} of {}: a power failure"
              + " interrupted the last write; no acknowledged entry is lost",
          segment,
          offset,
          written);
      try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
        channel.truncate(offset);
        channel.force(true);
      }
    }
  }

  /**
   * Finds a torn tail, and changes nothing. Reads the whole segment into memory.
   *
   * @throws IOException if the segment has other damage, or I/O fails
   */
  static Optional<Tear> find(Path segment, int entryBytesMax) throws IOException {
    byte[] bytes = Files.readAllBytes(segment);
    TornTailRepair tail = new TornTailRepair(bytes, entryBytesMax);
    int written = tail.writtenLength();
    if (written <= HEADER_BYTES) {
      return Optional.empty(); // Ratis treats a partial header as an empty segment
    }
    int offset = HEADER_BYTES;
    int entries = 0;
    for (int next = tail.frameEnd(offset); next != UNREADABLE; next = tail.frameEnd(offset)) {
      offset = next;
      entries++;
    }
    if (written <= offset) {
      return Optional.empty();
    }
    if (!tail.hasZeroSector(offset, written) && !tail.endsPastFile(offset)) {
      throw new IOException(
          String.format(
              "the Raft log segment %s is damaged at byte %s of %s, so entries that this node"
                  + " acknowledged may be lost",
              segment, offset, written));
    }
    return Optional.of(new Tear(segment, offset, written, entries));
  }

  // The length up to the last nonzero byte.
  private int writtenLength() {
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    return end;
  }

  // The end of the frame at that offset, if it is complete and its checksum matches.
  private int frameEnd(int offset) {
    long body = bodyEnd(offset);
    if (body == UNREADABLE || body + CHECKSUM_BYTES > bytes.length) {
      return UNREADABLE;
    }
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, offset, (int) body - offset);
    int stored = ByteBuffer.wrap(bytes).getInt((int) body);
    return stored == (int) checksum.getValue() ? (int) body + CHECKSUM_BYTES : UNREADABLE;
  }

  // The end of the entry at that offset, according to its length field.
  private long bodyEnd(int offset) {
    if (offset >= bytes.length || bytes[offset] == 0) {
      return UNREADABLE;
    }
    CodedInputStream in =
        CodedInputStream.newInstance(
            bytes, offset, Math.min(VARINT_BYTES_MAX, bytes.length - offset));
    try {
      int length = in.readRawVarint32();
      return length < 0 || length > entryBytesMax
          ? UNREADABLE
          : (long) offset + in.getTotalBytesRead() + length;
    } catch (IOException e) {
      return UNREADABLE;
    }
  }

  private boolean hasZeroSector(int from, int to) {
    for (int offset = from; offset < to; ) {
      int end = Math.min((offset / SECTOR_BYTES + 1) * SECTOR_BYTES, bytes.length);
      if (Arrays.equals(bytes, offset, end, new byte[end - offset], 0, end - offset)) {
        return true;
      }
      offset = end;
    }
    return false;
  }

  // A corrupt length looks the same, but is followed by intact frames.
  private boolean endsPastFile(int offset) {
    long body = bodyEnd(offset);
    if (body == UNREADABLE || body + CHECKSUM_BYTES <= bytes.length) {
      return false;
    }
    for (int next = offset + 1; next < bytes.length; next++) {
      if (frameEnd(next) != UNREADABLE) {
        return false;
      }
    }
    return true;
  }
}
